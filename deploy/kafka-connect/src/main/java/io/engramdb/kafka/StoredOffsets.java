package io.engramdb.kafka;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/** The form of the offsets, and those that Connect has stored. Any thread. */
final class StoredOffsets {
  private static final String CURSOR = "cursor";
  private static final String WHOLE_RECORDS = "whole.records";

  private final SourceConfig config;
  private final OffsetStorageReader reader;

  StoredOffsets(SourceConfig config, OffsetStorageReader reader) {
    this.config = config;
    this.reader = reader;
  }

  /** An offset also names the settings that its cursor keeps. */
  static Map<String, String> offset(SourceConfig config, String cursor) {
    Map<String, String> offset = new HashMap<>();
    offset.put(CURSOR, cursor);
    offset.put(SourceConfig.MATCH, config.text(SourceConfig.MATCH));
    offset.put(SourceConfig.COPY, config.text(SourceConfig.COPY));
    if (config.keepsRecordsWhole()) {
      offset.put(WHOLE_RECORDS, "true");
    }
    return offset;
  }

  /**
   * Whether the connector has never limited its records. Its worker may then accept larger ones
   * than a task can know of, and its consumers may depend on them.
   */
  boolean predateRecordLimit() {
    List<Map<String, String>> partitions =
        SlotRange.split(config.getInt(SourceConfig.SLOT_RANGES)).stream()
            .map(SlotRange::sourcePartition)
            .toList();
    return reader.offsets(partitions).values().stream()
        .filter(Objects::nonNull)
        .anyMatch(offset -> offset.containsKey(WHOLE_RECORDS) || isFromRelease03(offset));
  }

  private static boolean isFromRelease03(Map<String, Object> offset) {
    return offset.containsKey(SourceConfig.MATCH) && !offset.containsKey(SourceConfig.COPY);
  }

  /**
   * Returns the cursors of the ranges that have one. Refuses offsets of other settings, because
   * ignoring them would skip or repeat changes.
   */
  Map<SlotRange, String> cursors() {
    Map<Map<String, String>, Integer> counts = new HashMap<>();
    for (int count = 1; count <= SourceConfig.MAX_SLOT_RANGES; count++) {
      for (SlotRange range : SlotRange.split(count)) {
        counts.put(range.sourcePartition(), count);
      }
    }
    Map<Map<String, String>, Map<String, Object>> offsets = reader.offsets(counts.keySet());
    offsets.forEach(
        (partition, offset) -> {
          if (offset != null) {
            requireSame(SourceConfig.SLOT_RANGES, counts.get(partition));
            // An offset that a user has set may have only the cursor.
            boolean hasSettings = offset.containsKey(SourceConfig.MATCH);
            requireSame(SourceConfig.MATCH, offset.get(SourceConfig.MATCH));
            requireSame(
                SourceConfig.COPY,
                hasSettings
                    ? offset.getOrDefault(SourceConfig.COPY, false)
                    : offset.get(SourceConfig.COPY));
          }
        });
    Map<SlotRange, String> cursors = new HashMap<>();
    for (SlotRange range : SlotRange.split(config.getInt(SourceConfig.SLOT_RANGES))) {
      Map<String, Object> offset = offsets.get(range.sourcePartition());
      if (offset != null) {
        cursors.put(range, String.valueOf(offset.get(CURSOR)));
      }
    }
    return cursors;
  }

  private void requireSame(String setting, @Nullable Object stored) {
    if (stored != null && !stored.toString().equals(config.text(setting))) {
      throw new ConnectException(
          "the connector's offsets were made with %s=\"%s\"; set that again, or delete the offsets"
              .formatted(setting, stored));
    }
  }

  /** A distributed worker answers only after it has read its offsets topic to the end. */
  boolean has(SlotRange range) {
    Map<String, String> partition = range.sourcePartition();
    return reader.offsets(List.of(partition)).get(partition) != null;
  }
}
