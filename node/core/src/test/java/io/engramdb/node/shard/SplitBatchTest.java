package io.engramdb.node.shard;

import static io.engramdb.node.command.StringValues.MIN_CHUNKED_BYTES;
import static io.engramdb.node.shard.EffectCodec.HEADER_BYTES;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.StringValues;
import io.engramdb.node.command.Traits;
import io.engramdb.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Long strings on their way into the parts of a batch, and out of them. */
class SplitBatchTest {
  private static final byte[] STORE = "store".getBytes(US_ASCII);
  private static final byte[] OTHER = "other".getBytes(US_ASCII);

  private final long seed = Seeds.orRandom();
  private final SplittableRandom random = new SplittableRandom(seed);
  private final List<byte[][]> effects = new ArrayList<>();
  private final List<ChunkedBytes> strings = new ArrayList<>();
  private final RecordBuffer buffer = new RecordBuffer(CommandMemory.detached());

  private static CommandTable table() {
    CommandTable.Builder table = new CommandTable.Builder();
    table
        .group(CommandGroup.STRING, FeatureVersion.INITIAL)
        .read("store", "1.0.0", -2, List.of(KeySpec.key(1).with(KeyFlag.RO)), (_, _, _) -> {})
        .add(Traits.READS, new StringValues(2, 2));
    return table.build();
  }

  private byte[] word() {
    int length =
        switch (random.nextInt(4)) {
          case 0 -> MIN_CHUNKED_BYTES + random.nextInt(-1, 2);
          case 1 -> random.nextInt(3 * CommitPipeline.PART_BYTES);
          default -> random.nextInt(3);
        };
    byte[] word = new byte[length];
    random.nextBytes(word);
    return word;
  }

  private byte[][] record() {
    byte[][] words = new byte[random.nextInt(1, 6)][];
    Arrays.setAll(words, i -> i > 0 ? word() : random.nextInt(4) == 0 ? OTHER : STORE);
    buffer.begin(random.nextInt(200), words[0], words.length - 1);
    for (int i = 1; i < words.length; i++) {
      ChunkedBytes string = ChunkedBytes.copyOf(words[i], 0, words[i].length, ChunkPool.NONE);
      try (ChunkedBytes.Pin pin = string.pin()) {
        buffer.argument(pin);
      }
      string.write(0, new byte[string.length()], 0, string.length());
      strings.add(string);
    }
    return words;
  }

  /** Effects with labels and brackets, and others that are taken back. */
  private byte[] body() {
    for (int i = 0; i < 4; i++) {
      int before = buffer.effectCount();
      effects.add(record());
      effects.add(record());
      buffer.label(2, new Provenance(Provenance.Cause.REPLICATION, "store"));
      buffer.endRun(before, true);
      int size = buffer.sizeBytes();
      int count = buffer.effectCount();
      record();
      buffer.truncate(size, count);
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (RecordPart part : buffer.detachParts()) {
      assertTrue(part.length() <= CommitPipeline.PART_BYTES);
      int checksum = EffectCodec.seal(part, 0, 0, 0, 7);
      assertEquals(EffectCodec.checksum(7, part.toArray(), part.length()), checksum);
      body.write(part.toArray(), HEADER_BYTES, part.bodyBytes());
      part.release();
    }
    byte[] last = buffer.detach();
    body.write(last, HEADER_BYTES, last.length - HEADER_BYTES);
    return body.toByteArray();
  }

  @Test
  void effectsSurviveACutAtAnyByte() {
    CommandTable table = table();
    byte[] body = body();
    assertTrue(strings.stream().noneMatch(ChunkedBytes::isPinned), "-Dseed=" + seed);
    for (int maxPartBytes : List.of(10, 5000, CommitPipeline.PART_BYTES)) {
      SplitBatch batch = new SplitBatch();
      for (int at = 0; at < body.length; ) {
        int length = Math.min(body.length - at, random.nextInt(1, maxPartBytes));
        byte[] part = new byte[HEADER_BYTES + length];
        System.arraycopy(body, at, part, HEADER_BYTES, length);
        batch.add(part, table, ChunkPool.NONE);
        at += length;
      }
      check(batch.join());
    }
  }

  private void check(EffectScanner scanner) {
    for (byte[][] words : effects) {
      assertTrue(scanner.nextCommand(), "-Dseed=" + seed);
      assertEquals(words.length, scanner.args().count(), "-Dseed=" + seed);
      for (int i = 0; i < words.length; i++) {
        assertArrayEquals(words[i], scanner.args().copy(i), "-Dseed=" + seed);
        boolean isValue = Arrays.equals(words[0], STORE) && i % 2 == 0;
        assertEquals(
            isValue && words[i].length >= MIN_CHUNKED_BYTES, scanner.args().chunks(i) != null);
      }
    }
    assertFalse(scanner.nextCommand());
  }
}
