package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.command.Doubles;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.feature.Features;
import io.engramdb.node.history.PastValue;
import io.engramdb.node.rdb.ModuleDecoder;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleSink;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Collects the beginning of a past value, in the rows that {@link KeyReader} has for its type. */
final class PastRows implements RdbVisitor {
  private static final int MAX_ROWS = 100;
  private static final ModuleDecoder MODULES = new ModuleDecoder(Features.installed().valueTypes());

  private final List<List<Excerpt>> rows = new ArrayList<>();
  private String type = "none";
  private long rowCount;

  /** The beginning of a value, and how many further rows it has. */
  record Preview(String type, List<List<Excerpt>> rows, long omitted) {}

  Preview preview() {
    return new Preview(type, rows, rowCount - rows.size());
  }

  void collect(PastValue value) throws IOException {
    ModuleValue module = value.module();
    ModuleValue.Preview elements = module == null ? null : module.preview(MAX_ROWS);
    if (module == null || elements == null) {
      value.visit(this);
      return;
    }
    type = module.moduleType().name();
    elements.rows().forEach(row -> add(row.toArray(byte[][]::new)));
    rowCount = elements.elements();
  }

  private void add(byte[]... cells) {
    if (rowCount++ < MAX_ROWS) {
      rows.add(Excerpt.beginnings(List.of(cells), NodeConnection.MAX_STRING_BYTES));
    }
  }

  private void single(String newType, byte[] value) {
    type = newType;
    rowCount = 1;
    rows.add(Excerpt.beginnings(List.of(value), ValueReader.WINDOW_BYTES));
  }

  private static byte[] text(Object value) {
    return value.toString().getBytes(UTF_8);
  }

  @Override
  public void string(RdbKey key, byte[] value) {
    single("string", value);
  }

  @Override
  public void module(RdbKey key, ModuleData data) throws IOException {
    byte[] description = MODULES.describe(data);
    single(data.module(), description == null ? new byte[0] : description);
  }

  @Override
  public long wholeModuleBytes(String module) {
    return MODULES.wholeValueBytes(module);
  }

  @Override
  public ModuleSink beginLargeModule(RdbKey key, String module, int encodingVersion) {
    single(module, text("(too large to be shown)"));
    return ModuleSink.DISCARD;
  }

  @Override
  public void beginList(RdbKey key, long count) {
    type = "list";
  }

  @Override
  public void element(byte[] element) {
    add(text(rowCount), element);
  }

  @Override
  public void beginSet(RdbKey key, long count) {
    type = "set";
  }

  @Override
  public void member(byte[] member) {
    add(member);
  }

  @Override
  public void beginSortedSet(RdbKey key, long count) {
    type = "zset";
  }

  @Override
  public void scoredMember(byte[] member, double score) {
    add(member, Doubles.bytes(score));
  }

  @Override
  public void beginHash(RdbKey key, long count, boolean mayExpire) {
    type = "hash";
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) {
    add(field, value);
  }

  @Override
  public void beginStream(RdbKey key, long count) {
    type = "stream";
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] fieldsAndValues) {
    byte[] id = text(new StreamId(ms, sequence));
    for (int i = 0; i < fieldsAndValues.length; i += 2) {
      add(id, fieldsAndValues[i], fieldsAndValues[i + 1]);
    }
  }

  @Override
  public void streamState(StreamState state) {}

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {}

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) {}

  @Override
  public void released() {}

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) {}

  @Override
  public void producers(StreamProducers producers) {}

  @Override
  public void endKey() {}
}
