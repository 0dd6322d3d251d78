package io.engramdb.snapshot.store;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.rdb.KeyBatch;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.snapshot.rdb.SampleKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class SnapshotVerifierTest {
  private static final int CHUNK_BYTES = 5000;

  private final SnapshotDirectory directory;
  private final SnapshotUpload upload;
  private Runnable onBlock = () -> {};
  private final SnapshotVerifier verifier = new SnapshotVerifier(() -> onBlock.run());
  private final RdbDigest digest = new RdbDigest();
  private final TreeSet<Long> boundaries = new TreeSet<>(List.of(0L));
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();
  private final RdbWriter writer = new RdbWriter(file, RdbVersion.REDIS_7_2, false);
  private final SampleKeys samples = new SampleKeys(1);

  SnapshotVerifierTest(@TempDir Path root) throws IOException {
    directory = SnapshotDirectory.open(root);
    upload = directory.begin();
    writer.header(writer.version());
  }

  private void encodeKeys() throws IOException {
    for (int i = 0; i < 50; i++) {
      KeyBatch keys = samples.next(10);
      writer.batch(keys);
      digest.batch(keys);
      boundaries.add(writer.sizeBytes());
    }
  }

  private void encodeLargeValue() throws IOException {
    RdbKey key = new RdbKey(0, new byte[1], RdbKey.NO_EXPIRY);
    writer.string(key, new byte[2 << 20]);
    digest.string(key, new byte[2 << 20]);
  }

  /** Writes the file in chunks, with an encoder that is sometimes ahead of them. */
  private byte[] store() throws IOException {
    writer.end();
    byte[] bytes = file.toByteArray();
    for (int at = 0; at < bytes.length; at += CHUNK_BYTES) {
      byte[] chunk = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + CHUNK_BYTES));
      upload.write(chunk, chunk.length);
      verifier.follow(chunk, chunk.length, boundaries.floor(at + 2L * CHUNK_BYTES));
    }
    upload.complete();
    return bytes;
  }

  /** Returns the offset from which the complete file was parsed. */
  private long verify() throws IOException {
    UUID id = new UUID(0, 1);
    long size = upload.sizeBytes();
    SnapshotManifest manifest =
        new SnapshotManifest(
            id, id, 1, 1, 0, 0, 0, 1, digest.keys(), digest.value(), size, upload.crc32c(), 11, 0);
    List<Long> offsets = new ArrayList<>();
    directory.verify(upload, manifest, verifier, offsets::add);
    return offsets.isEmpty() ? size : offsets.getFirst();
  }

  @Test
  void theFileIsParsedWhileItIsWritten() throws IOException {
    encodeKeys();
    int size = store().length;
    assertTrue(verify() > size - 4 * CHUNK_BYTES);
  }

  @Test
  void aLargeValueLeavesTheRestToTheFile() throws IOException {
    encodeKeys();
    long before = writer.sizeBytes();
    encodeLargeValue();
    encodeKeys();
    store();
    long resumedAt = verify();
    assertTrue(resumedAt >= before && resumedAt < before + (1 << 20), "at " + resumedAt);
  }

  @Test
  void theChecksumCanBeCancelled() throws IOException {
    encodeLargeValue();
    byte[] bytes = store();
    // A checksum that ran to its end would report this.
    bytes[100] ^= 1;
    Files.write(upload.file(), bytes);
    onBlock =
        () -> {
          throw new CancellationException();
        };
    assertThrows(CancellationException.class, this::verify);
  }

  @Test
  void parsingCanBeCancelledWithinOneValue() throws IOException {
    encodeLargeValue();
    store();
    AtomicInteger blocks = new AtomicInteger();
    onBlock =
        () -> {
          if (blocks.incrementAndGet() == 3) {
            throw new CancellationException();
          }
        };
    try (var channel = Files.newByteChannel(upload.file())) {
      assertThrows(CancellationException.class, () -> verifier.finish(channel, _ -> {}));
      assertTrue(channel.position() < 1 << 20);
    }
  }

  @Test
  void aKeyThatMemoryDoesNotHaveIsFound() throws IOException {
    writer.batch(samples.next(1));
    digest.batch(samples.next(1));
    encodeKeys();
    store();
    assertTrue(assertThrows(IOException.class, this::verify).toString().contains("digest"));
  }

  @Test
  void damageToThePartThatWasParsedFromMemoryIsFound() throws IOException {
    encodeKeys();
    byte[] bytes = store();
    bytes[100] ^= 1;
    Files.write(upload.file(), bytes);
    assertTrue(assertThrows(IOException.class, this::verify).toString().contains("checksum"));
  }
}
