package io.engramdb.snapshot.rdb;

import static io.engramdb.snapshot.rdb.StringSink.CHUNK_BYTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A string in chunks gives the same file, digest and errors as one in a single array. */
class StringChunksTest {
  private static final RdbKey KEY = new RdbKey(0, new byte[] {'k'}, RdbKey.NO_EXPIRY);

  private final long seed = Seeds.orRandom();
  private final SplittableRandom random = new SplittableRandom(seed);

  /** Random bytes, and repetitions at all distances that LZF can express. */
  private byte[] string() {
    byte[] string = new byte[random.nextInt(3, 20) * CHUNK_BYTES + random.nextInt(-2, 3)];
    random.nextBytes(string);
    for (int at = 1; at < string.length; at += random.nextInt(40)) {
      int distance = Math.min(at, 1 << random.nextInt(14));
      for (int end = Math.min(string.length, at + random.nextInt(600)); at < end; at++) {
        string[at] = string[at - distance];
      }
    }
    return string;
  }

  private static byte[] file(byte[] string, boolean compresses, boolean inChunks)
      throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, compresses);
    writer.header(writer.version());
    if (inChunks) {
      StringSink sink = writer.beginString(KEY, string.length);
      for (int at = 0; at < string.length; at += CHUNK_BYTES) {
        sink.add(Arrays.copyOfRange(string, at, Math.min(string.length, at + CHUNK_BYTES)));
      }
      sink.end();
    } else {
      writer.string(KEY, string);
    }
    writer.end();
    return out.toByteArray();
  }

  /** The digest of a file, or its fault. */
  private static String read(byte[] file, boolean inChunks) throws IOException {
    RdbDigest digest = new RdbDigest();
    RdbVisitor whole =
        new KeyVisitor() {
          @Override
          protected void begin(RdbKey key, Kind kind, long count) {}

          @Override
          public void string(RdbKey key, byte[] value) {
            digest.string(key, value);
          }
        };
    try {
      RdbReader.of(file, RdbLimits.DEFAULT, ModulePolicy.FAIL).read(inChunks ? digest : whole);
    } catch (RdbException damaged) {
      return damaged.fault().toString();
    }
    return digest.value();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void chunksChangeNothing(boolean compresses) throws IOException {
    for (int i = 0; i < 40; i++) {
      byte[] string = string();
      RdbDigest expected = new RdbDigest();
      expected.string(KEY, string);
      byte[] file = file(string, compresses, false);
      assertArrayEquals(file, file(string, compresses, true), "-Dseed=" + seed);
      assertEquals(expected.value(), read(file, true), "-Dseed=" + seed);

      file[random.nextInt(file.length / 2, file.length)] ^= (byte) (1 << random.nextInt(8));
      assertEquals(read(file, false), read(file, true), "-Dseed=" + seed);
    }
  }
}
