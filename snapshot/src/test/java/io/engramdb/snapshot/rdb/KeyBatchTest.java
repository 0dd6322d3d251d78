package io.engramdb.snapshot.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches must give the same files, events, digests and faults as single keys. */
@NullMarked
class KeyBatchTest {
  private int batchedKeys;

  private static byte[] file(KeyBatch keys, boolean packed, boolean compressed) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, compressed);
    writer.header(writer.version());
    if (packed) {
      replay(keys, writer);
    } else {
      writer.batch(keys);
    }
    writer.end();
    return out.toByteArray();
  }

  private static void replay(KeyBatch keys, RdbVisitor to) throws IOException {
    for (int key = 0; key < keys.keys(); key++) {
      keys.replay(key, to);
    }
  }

  /** Asks for batches, and passes their keys on as events. */
  private RdbVisitor batching(RdbVisitor to) {
    return (RdbVisitor)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {RdbVisitor.class},
            (_, method, args) -> {
              if (method.getName().equals("batch")) {
                batchedKeys += ((KeyBatch) args[0]).keys();
              }
              return method.getName().equals("prefersBatches") ? true : method.invoke(to, args);
            });
  }

  /** Returns the events, or the fault. */
  private String read(byte[] file, boolean inBatches) throws IOException {
    EventLog events = new EventLog();
    try (RdbReader reader = RdbReader.of(file, RdbLimits.TRUSTED, ModulePolicy.FAIL)) {
      reader.read(inBatches ? batching(events) : events);
      return events.toString();
    } catch (RdbException fault) {
      return "fault: " + fault.getMessage();
    }
  }

  @Test
  void aWrittenBatchIsReadAsItsKeys() throws IOException {
    KeyBatch keys = new SampleKeys(1).next(1500);
    EventLog expected = new EventLog();
    expected.header(new RdbVersion(false, RdbVersion.REDIS_7_2));
    replay(keys.copy(), expected);
    expected.end();

    byte[] file = file(keys, false, false);
    assertEquals(expected.toString(), read(file, false));
    assertEquals(expected.toString(), read(file, true));
    assertTrue(batchedKeys > 0.98 * keys.keys(), batchedKeys + " keys came in batches");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void packedValuesAreReadAlike(boolean compressed) throws IOException {
    KeyBatch keys = new SampleKeys(2).next(1500);
    byte[] file = file(keys, true, compressed);
    assertEquals(read(file, false), read(file, true));
    assertTrue(batchedKeys > (compressed ? 0.5 : 0.98) * keys.keys(), batchedKeys + " keys");
  }

  @Test
  void theDigestOfABatchIsThatOfItsEvents() throws IOException {
    KeyBatch keys = new SampleKeys(3).next(1500);
    RdbDigest ofEvents = new RdbDigest();
    replay(keys, ofEvents);
    RdbDigest ofBatch = new RdbDigest();
    ofBatch.batch(keys.copy());
    assertEquals(ofEvents.value(), ofBatch.value());
    assertEquals(1500, ofBatch.keys());
  }

  /** Manifests store digests, so the algorithm must not change. The value is of release 0.3. */
  @Test
  void theDigestIsThatOfEarlierReleases() throws IOException {
    RdbDigest digest = new RdbDigest();
    for (int length = 0; length < 50; length++) {
      byte[] text = new byte[length];
      Arrays.fill(text, (byte) (200 + length));
      digest.beginHash(new RdbKey(1, text, length), 2, false);
      digest.field(text, text, RdbKey.NO_EXPIRY);
      digest.field("f".getBytes(US_ASCII), text, RdbKey.NO_EXPIRY);
      digest.endKey();
    }
    assertEquals("2dc8a63398ef6673e71d96ec8987c00f", digest.value());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damageHasTheSameEffect(boolean packed) throws IOException {
    SampleKeys samples = new SampleKeys(4);
    SplittableRandom random = new SplittableRandom(4);
    for (int round = 0; round < 2000; round++) {
      byte[] file = file(samples.next(2), packed, false);
      // Without a checksum, only the parser can notice.
      Arrays.fill(file, file.length - Long.BYTES, file.length, (byte) 0);
      int place = random.nextInt(9, Math.min(file.length, 80));
      file[place] = (byte) random.nextInt(256);
      byte[] damaged = round % 4 == 0 ? Arrays.copyOf(file, place) : file;
      assertEquals(read(damaged, false), read(damaged, true), "round " + round);
    }
  }
}
