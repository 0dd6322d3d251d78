package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.timeseries.LabelCommands;
import io.engramdb.node.timeseries.SeriesDefaults;
import io.engramdb.node.timeseries.SeriesParameters;
import java.util.Objects;
import java.util.Random;
import java.util.function.LongToDoubleFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** A shard with all commands on time series. */
@NullMarked
final class SeriesShard {
  final TestShard shard =
      new TestShard(new LabelCommands((context, query, reply) -> query.run(context, reply)));

  SeriesShard() {
    this(FeatureVersion.LATEST);
  }

  SeriesShard(FeatureVersion version) {
    shard.keyspaces().features().set(version);
  }

  /** A new primary with the values of a member, as its snapshot has them. */
  static SeriesShard startedFrom(Keyspaces member) {
    SeriesShard next = new SeriesShard();
    member.database(0).forEach(entry -> next.restore(entry.key(), ValueDump.encode(entry.value())));
    return next;
  }

  void restore(byte[] key, byte[] payload) {
    byte[] command = "RESTORE".getBytes(ISO_8859_1);
    assertEquals("+OK\r\n", shard.run(Args.of(command, key, new byte[] {'0'}, payload)));
  }

  /** Adds a sample at each of these times, in one request. */
  void add(String key, LongStream times, LongToDoubleFunction value) {
    StringBuilder request = new StringBuilder("TS.MADD");
    times.forEach(time -> request.append(" " + key + " " + time + " " + value.applyAsDouble(time)));
    run(request.toString());
  }

  /** Runs requests that are separated by semicolons. Replies have | for each line end. */
  String ask(String requests) {
    StringBuilder replies = new StringBuilder();
    for (String request : requests.split("; ", -1)) {
      replies.append(shard.run(Args.of(request.split(" ", -1))));
    }
    return replies.toString().replace("\r\n", "|");
  }

  /** As {@link #ask}, for requests that must succeed. */
  void run(String requests) {
    String replies = ask(requests);
    assertFalse(replies.startsWith("-") || replies.contains("|-"), () -> requests + ": " + replies);
  }

  ModuleValue value(String key) {
    Entry entry = shard.keyspaces().database(0).inspect(key.getBytes(ISO_8859_1));
    return (ModuleValue) Objects.requireNonNull(entry).peekValue();
  }

  String data() {
    return KeyspaceText.of(shard.keyspaces());
  }

  /**
   * One replica replays the whole log. The other has other defaults, and often loads a snapshot.
   */
  void checkReplicas() {
    shard.commit();
    KeyspaceValidator.validate(shard.keyspaces());
    ValueLimits limits = new ValueLimits();
    SeriesParameters.of(limits).series = new SeriesDefaults(7, false, 64, "sum", 5, 5, "min:1s:1h");
    assertEquals(data(), KeyspaceText.of(shard.replayed()));
    assertEquals(data(), KeyspaceText.of(shard.replayed(limits, new Random(1))));
  }
}
