package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.DatasetDigest;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.rdb.ValueToRdb;
import io.engramdb.node.region.Operation;
import io.engramdb.node.shard.OperationRunner;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Describes and copies the keys of database 0. */
final class Data {
  private Data() {}

  /** Each key's type, digest and deadlines, whether they have passed or not. */
  static Map<String, String> of(Keyspaces keyspaces) {
    Map<String, String> keys = new TreeMap<>();
    Keyspace database = keyspaces.database(0);
    database.inspectAll(
        entry -> {
          Value value = entry.peekValue();
          long[] deadlines = {JournalState.deadlineOf(database, entry), 0};
          if (value instanceof HashValue hash) {
            hash.visitAll((_, _, expireAtMs) -> deadlines[1] += expireAtMs);
          }
          keys.put(
              new String(entry.key(), ISO_8859_1),
              String.format(
                  Locale.ROOT,
                  "%s %s %d %d",
                  value.type(),
                  digest(value),
                  deadlines[0],
                  deadlines[1]));
        });
    return keys;
  }

  /** RdbDigest is many times faster, but it ignores the sign of zero and covers consumer groups. */
  private static String digest(Value value) {
    if (!(value instanceof ListValue || value instanceof SetValue || value instanceof HashValue)) {
      return DatasetDigest.of(value, false);
    }
    RdbDigest digest = new RdbDigest();
    try {
      ValueToRdb.say(new RdbKey(0, new byte[0], RdbKey.NO_EXPIRY), value, digest);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return digest.value();
  }

  /** What one server holds at that time, after running the operations in their stamps' order. */
  static Map<String, String> ofOneServer(Collection<Operation> operations, long nowMs) {
    Keyspaces server = Features.installed().attach(new Keyspaces(1, null));
    OperationRunner runner = OperationRunner.scratch(RegionShard.TABLE, server);
    operations.stream()
        .sorted(Comparator.comparing(Operation::stamp))
        .forEach(operation -> runner.run(0, operation.command(), operation.timeMs()));
    server.beginCommand(nowMs, ExpiryMode.PRIMARY, false);
    server.database(0).expireDue(Integer.MAX_VALUE);
    server.endCommand();
    return of(server);
  }

  /** Copies keys as a snapshot does, through their serialized form. */
  static void copy(Keyspace from, Keyspace to) {
    from.inspectAll(
        entry -> {
          Entry added = to.add(entry.key(), 0, entry.key().length, reread(entry.peekValue()));
          if (entry.expires()) {
            to.expireAt(added, from.expireAtMs(entry));
          }
        });
  }

  private static Value reread(Value value) {
    try {
      return ValueDump.decode(
          ValueDump.encode(value), new ValueLimits(), Features.installed().valueTypes());
    } catch (ValueDump.WrongFooter | ValueDump.WrongValue e) {
      throw new AssertionError(e);
    }
  }

  static KeyedState.RowSink collecting(List<byte[]> rows) {
    return new KeyedState.RowSink() {
      @Override
      public void add(byte[] row) {
        rows.add(row);
      }

      @Override
      public void addLater(KeyedState.Rows later, long heapBytes) {
        later.writeTo(rows::add);
      }
    };
  }
}
