package io.engramdb.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.ModuleDecoder;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleSink;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.ReadMemory;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Collects one value of any type, to show it as JSON or as text. */
@NullMarked
final class ValueDocument implements RdbVisitor {
  private static final ModuleDecoder MODULES = new ModuleDecoder(Features.installed().valueTypes());

  private final List<Object> elements = new ArrayList<>();
  private final List<Map<String, Object>> groups = new ArrayList<>();
  private List<Object> pending = new ArrayList<>();
  private byte[] consumer = {};
  private String type = "none";
  private @Nullable Object value;
  private String lastId = "";

  /** Decodes the payload of DUMP; null stands for a missing key. */
  static ValueDocument ofDump(byte @Nullable [] payload) throws IOException {
    return ofDump(payload, RdbLimits.TRUSTED);
  }

  /** The same, but fails if the payload expands to more than that. */
  static ValueDocument ofDump(byte @Nullable [] payload, int maxBytes) throws IOException {
    return ofDump(
        payload, RdbLimits.TRUSTED.withStringSizeBytes(maxBytes).withValueSizeBytes(maxBytes));
  }

  private static ValueDocument ofDump(byte @Nullable [] payload, RdbLimits limits)
      throws IOException {
    ValueDocument document = new ValueDocument();
    if (payload != null) {
      DumpPayload.decode(
          ByteBuffer.wrap(payload),
          RdbVersion.NEWEST_READ,
          limits,
          ReadMemory.UNLIMITED,
          _ -> true,
          new RdbKey(),
          document);
    }
    return document;
  }

  String type() {
    return type;
  }

  /** Returns the fields that {@code get} and {@code changes} print for a key. */
  Map<String, @Nullable Object> json(byte[] key, long expireAtMs) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("key", key);
    fields.put("type", type);
    fields.put("expireAtMs", expireAtMs < 0 || value == null ? null : expireAtMs);
    fields.put("value", value);
    return fields;
  }

  /** Prints a line for each element. */
  void print(LineOutput out) throws IOException {
    if (value instanceof byte[] || value instanceof LineOutput.RawJson) {
      out.text(text(value));
    }
    for (Object element : elements) {
      out.text(text(element));
    }
    if (type.equals("stream")) {
      out.text("lastId " + lastId);
      for (Map<String, Object> group : groups) {
        out.text("group " + text(group));
      }
    }
  }

  private static String text(Object part) {
    return switch (part) {
      case byte[] bytes -> BinaryText.quoted(bytes);
      case LineOutput.RawJson raw -> raw.text();
      case Double score -> score.toString().replaceFirst("\\.0$", "");
      case List<?> list -> list.stream().map(ValueDocument::text).collect(Collectors.joining(" "));
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(field -> field.getKey() + "=" + nested(field.getValue()))
              .collect(Collectors.joining(" "));
      default -> part.toString();
    };
  }

  private static String nested(Object part) {
    return part instanceof List ? "[" + text(part) + "]" : text(part);
  }

  private void begin(String newType) {
    type = newType;
    value = elements;
  }

  @Override
  public void string(RdbKey key, byte[] bytes) {
    type = "string";
    value = bytes;
  }

  @Override
  public void module(RdbKey key, ModuleData data) throws IOException {
    type = data.module();
    byte[] described = MODULES.describe(data);
    value =
        described != null
            ? new LineOutput.RawJson(new String(described, UTF_8))
            : DumpPayload.encode(RdbVersion.REDIS_7_0, true, to -> to.module(key, data));
  }

  @Override
  public long wholeModuleBytes(String module) {
    return MODULES.wholeValueBytes(module);
  }

  @Override
  public ModuleSink beginLargeModule(RdbKey key, String module, int encodingVersion)
      throws RdbRefusal {
    throw new RdbRefusal(
        RdbFault.LIMIT,
        "a value of type "
            + module
            + " is too large to be shown; engram get --restore prints the commands that build it");
  }

  @Override
  public void beginList(RdbKey key, long count) {
    begin("list");
  }

  @Override
  public void element(byte[] element) {
    elements.add(element);
  }

  @Override
  public void beginSet(RdbKey key, long count) {
    begin("set");
  }

  @Override
  public void member(byte[] member) {
    elements.add(member);
  }

  @Override
  public void beginSortedSet(RdbKey key, long count) {
    begin("zset");
  }

  @Override
  public void scoredMember(byte[] member, double score) {
    elements.add(List.of(member, score));
  }

  @Override
  public void beginHash(RdbKey key, long count, boolean mayExpire) {
    begin("hash");
  }

  @Override
  public void field(byte[] field, byte[] content, long expireAtMs) {
    elements.add(
        expireAtMs == RdbKey.NO_EXPIRY
            ? List.of(field, content)
            : List.of(field, content, Map.of("expireAtMs", expireAtMs)));
  }

  @Override
  public void beginStream(RdbKey key, long count) {
    begin("stream");
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] fieldsAndValues) {
    elements.add(List.of(new StreamId(ms, sequence), List.of(fieldsAndValues)));
  }

  @Override
  public void streamState(StreamState state) {
    lastId = state.lastId().toString();
    Map<String, Object> stream = new LinkedHashMap<>();
    stream.put("entries", elements);
    stream.put("lastId", lastId);
    stream.put("groups", groups);
    value = stream;
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    pending = new ArrayList<>();
    Map<String, Object> group = new LinkedHashMap<>();
    group.put("name", name);
    group.put("lastDeliveredId", lastDelivered);
    group.put("pending", pending);
    groups.add(group);
  }

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) {
    consumer = name;
  }

  @Override
  public void released() {
    consumer = new byte[0];
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) {
    pending.add(List.of(new StreamId(ms, sequence), consumer));
  }

  @Override
  public void producers(StreamProducers producers) {}

  /** Orders the elements, so that equal values look equal. */
  @Override
  public void endKey() {
    Comparator<Object> byName =
        Comparator.comparing(
            each -> (byte[]) (each instanceof List<?> parts ? parts.getFirst() : each),
            Arrays::compareUnsigned);
    switch (type) {
      case "set", "hash" -> elements.sort(byName);
      case "zset" ->
          elements.sort(
              Comparator.comparing((Object each) -> (Double) ((List<?>) each).getLast())
                  .thenComparing(byName));
      default -> {}
    }
  }
}
