package io.engramdb.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Map;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class StoredOffsetsTest {
  private static final SlotRange RANGE = new SlotRange(0, 4095);

  private static SourceConfig config(boolean copy) {
    return new SourceConfig(Map.of("addresses", "127.0.0.1:1", "topic", "t", "copy", "" + copy));
  }

  private static Map<SlotRange, String> load(Map<String, String> offset, boolean copy) {
    MemoryOffsets stored = new MemoryOffsets();
    stored.store(RANGE.sourcePartition(), offset);
    return new StoredOffsets(config(copy), stored).cursors();
  }

  private static void assertOnlyFor(Map<String, String> offset, boolean copy) {
    assertEquals(Map.of(RANGE, "c"), load(offset, copy));
    assertEquals(
        "the connector's offsets were made with copy=\"%s\"; set that again, or delete the offsets"
            .formatted(copy),
        assertThrows(ConnectException.class, () -> load(offset, !copy)).getMessage());
  }

  @Test
  void anOffsetIsRefusedWithTheOtherValueOfCopy() {
    assertOnlyFor(StoredOffsets.offset(config(true), "c"), true);
    assertOnlyFor(StoredOffsets.offset(config(false), "c"), false);
  }

  @Test
  void anOffsetOfAnEarlierReleaseIsNoCopy() {
    assertOnlyFor(Map.of("cursor", "c", "match", ""), false);
  }

  @Test
  void aCursorThatAUserHasSetIsAccepted() {
    assertEquals(Map.of(RANGE, "c"), load(Map.of("cursor", "c"), true));
    assertEquals(Map.of(RANGE, "c"), load(Map.of("cursor", "c"), false));
  }
}
