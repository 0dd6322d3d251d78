package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** The schemas of the records, and how one slot range's changes become records. */
final class Records {
  static final Schema VALUE =
      SchemaBuilder.struct()
          .name("io.engramdb.Value")
          .optional()
          .field("type", Schema.STRING_SCHEMA)
          .field("expireAtMs", Schema.OPTIONAL_INT64_SCHEMA)
          .field("data", SchemaBuilder.array(Schema.BYTES_SCHEMA).build())
          .build();

  static final Schema CHANGE =
      SchemaBuilder.struct()
          .name("io.engramdb.Change")
          .version(2)
          .field("id", Schema.STRING_SCHEMA)
          .field("batch", Schema.STRING_SCHEMA)
          .field("time", Schema.INT64_SCHEMA)
          .field("db", Schema.INT32_SCHEMA)
          .field("cause", Schema.STRING_SCHEMA)
          .field("key", Schema.OPTIONAL_BYTES_SCHEMA)
          .field("slots", Schema.OPTIONAL_STRING_SCHEMA)
          .field("command", SchemaBuilder.array(Schema.BYTES_SCHEMA).optional().build())
          .field("value", VALUE)
          .field("value_omitted", Schema.OPTIONAL_BOOLEAN_SCHEMA)
          .field("transaction", Schema.OPTIONAL_STRING_SCHEMA)
          .build();

  static final Schema HEARTBEAT =
      SchemaBuilder.struct()
          .name("io.engramdb.Heartbeat")
          .version(1)
          .field("slots", Schema.STRING_SCHEMA)
          .field("time", Schema.INT64_SCHEMA)
          .build();

  /** About what a record takes in memory beside its key, command and value. */
  private static final int OBJECT_BYTES = 256;

  private final SourceConfig config;
  private final SlotRange range;

  Records(SourceConfig config, SlotRange range) {
    this.config = config;
    this.range = range;
  }

  /**
   * Converts the changes of one reply. Only the last record carries the next cursor, so an offset
   * that is committed in the middle repeats records and never skips one.
   *
   * @param cursor null if nothing may be stored before the last record
   */
  List<SourceRecord> of(
      List<Change> changes,
      Function<Change, @Nullable Struct> values,
      @Nullable String cursor,
      String next) {
    Map<String, String> before = cursor == null ? null : offset(cursor);
    boolean wantsValues = config.getBoolean(SourceConfig.VALUES);
    Map<String, String> partition = range.sourcePartition();
    String topic = config.text(SourceConfig.TOPIC);
    List<SourceRecord> records = new ArrayList<>(changes.size());
    for (Change change : changes) {
      Struct current = values.apply(change);
      boolean omitted =
          current == null && (change.omitted() || (wantsValues && change.key() != null));
      Struct value =
          new Struct(CHANGE)
              .put("id", change.id())
              .put("batch", change.batch())
              .put("time", change.event().get("time"))
              .put("db", change.database())
              .put("cause", change.cause())
              .put("key", change.key())
              .put("slots", change.slots())
              .put("command", change.command())
              .put("value", current)
              .put("value_omitted", omitted ? true : null)
              .put("transaction", change.transaction());
      records.add(
          new SourceRecord(
              partition,
              records.size() == changes.size() - 1 ? offset(next) : before,
              topic,
              change.partition(),
              Schema.OPTIONAL_BYTES_SCHEMA,
              change.key(),
              CHANGE,
              value));
    }
    return records;
  }

  SourceRecord heartbeat(String cursor) {
    return new SourceRecord(
        range.sourcePartition(),
        offset(cursor),
        config.heartbeatTopic(),
        Schema.OPTIONAL_BYTES_SCHEMA,
        Nodes.bytes(range.toString()),
        HEARTBEAT,
        new Struct(HEARTBEAT)
            .put("slots", range.toString())
            .put("time", System.currentTimeMillis()));
  }

  private Map<String, String> offset(String cursor) {
    return StoredOffsets.offset(config, cursor);
  }

  /** Returns the converted size of a {@link #VALUE}. */
  static long sizeOfValue(Struct value) {
    return RecordLimit.sizeOf(value.getArray("data"));
  }

  /** Estimates the size of the changes' records without their values. */
  static long sizeOf(List<Change> changes) {
    return changes.stream()
        .mapToLong(each -> OBJECT_BYTES + RecordLimit.sizeOf(each.command()))
        .sum();
  }
}
