package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.resp.Resp2ReplyWriter;
import io.engramdb.node.resp.Resp3ReplyWriter;
import io.engramdb.node.resp.RespReplyWriter;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.EffectLog;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.sim.ManualScheduler;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A primary whose documents have a given layout, with one client and a log in memory. */
@NullMarked
final class JsonShard {
  /** Makes almost every value large, and every tree deep. */
  static final Layout TINY = new Layout(8, 6, 3);

  private static final long EPOCH = 1;

  final ValueLimits limits = new ValueLimits();
  final ClientState client = new ClientState(1, "", "", 0);
  final MemoryBudget memory = new MemoryBudget(1 << 30);
  final Keyspaces keyspaces = newKeyspaces();
  final List<byte[]> log = new ArrayList<>();

  private final ManualScheduler scheduler = new ManualScheduler(1_000_000);
  private final Shard shard;
  private int committed;

  /** An error reply. */
  record Failure(String code, String message) {}

  JsonShard(Layout layout) {
    EffectLog effects =
        (epoch, _, _, bytes, offset, length) -> {
          log.add(Arrays.copyOfRange(bytes, offset, offset + length));
          return new EffectLog.Position(epoch, log.size());
        };
    shard =
        new Shard(
            new Shard.Parts(
                keyspaces,
                effects,
                scheduler,
                new SplittableRandom(1),
                new NodeMetrics(),
                1_000_000,
                memory));
    client.authenticated = true;
    shard.start(CommandSet.of(table(limits, layout)));
    shard.enter(ShardState.CATCHING_UP);
    shard.enter(ShardState.WAITING_OUT);
    shard.lead(EPOCH, null);
  }

  private static Keyspaces newKeyspaces() {
    Keyspaces keyspaces = Features.installed().attach(new Keyspaces(1, null));
    keyspaces.features().set(FeatureVersion.LATEST);
    return keyspaces;
  }

  private static CommandTable table(ValueLimits limits, Layout layout) {
    CommandTable.Builder table = new CommandTable.Builder();
    for (CommandFamily family : AllCommands.dataFamilies(limits)) {
      table.include(
          family instanceof JsonCommands
              ? new JsonCommands(JsonParameters.of(limits), layout)
              : family);
    }
    return table.build();
  }

  /** Runs and commits a command. Returns a String, Long, Double, List, Failure or null. */
  @Nullable Object call(String... words) {
    return call(Args.of(words));
  }

  @Nullable Object call(Args args) {
    ReplyBuffer buffer = new ReplyBuffer();
    RespReplyWriter writer = client.protocol == 3 ? new Resp3ReplyWriter() : new Resp2ReplyWriter();
    writer.target(buffer);
    shard.beginTurn();
    shard.executor().execute(shard.executor().resolve(args), args, client, writer);
    scheduler.runReady();
    while (!shard.isDrained()) {
      while (committed < log.size()) {
        shard.committed(EPOCH, ++committed);
        scheduler.runReady();
      }
      scheduler.advance(1);
      scheduler.runTimers();
    }
    ByteBuffer resp = ByteBuffer.wrap(buffer.array(), buffer.start(), buffer.sizeBytes());
    Object reply = read(resp);
    assertFalse(resp.hasRemaining(), "more than one reply");
    return reply;
  }

  private static @Nullable Object read(ByteBuffer resp) {
    int type = resp.get();
    int length = 0;
    while (resp.get(resp.position() + length) != '\r') {
      length++;
    }
    String line = text(resp, length);
    if (type == '_' || (line.equals("-1") && type != ':' && type != ',')) {
      return null;
    }
    return switch (type) {
      case '+' -> line;
      case '-' -> new Failure(line.substring(0, line.indexOf(' ')), line);
      case ':' -> Long.valueOf(line);
      case ',' -> Double.valueOf(line);
      case '$' -> text(resp, Integer.parseInt(line));
      default -> {
        List<@Nullable Object> elements = new ArrayList<>();
        for (int left = Integer.parseInt(line); left > 0; left--) {
          elements.add(read(resp));
        }
        yield elements;
      }
    };
  }

  private static String text(ByteBuffer resp, int length) {
    String text = new String(resp.array(), resp.arrayOffset() + resp.position(), length, UTF_8);
    resp.position(resp.position() + length + 2);
    return text;
  }

  /** Replays the whole log on a replica with another layout and the lowest limits. */
  Keyspaces replay(Layout layout) {
    ValueLimits lowest = new ValueLimits();
    JsonParameters.of(lowest).jsonDepth = 1;
    JsonParameters.of(lowest).jsonDocumentBytes = 1;
    Keyspaces replica = newKeyspaces();
    ReplayExecutor executor = new ReplayExecutor(table(lowest, layout), replica);
    log.forEach(record -> executor.apply(EPOCH, record));
    replica.beginCommand(scheduler.wallMs(), ExpiryMode.REPLAY, false);
    return replica;
  }

  static JsonDocument document(Keyspaces keyspaces, String key) {
    Entry entry = keyspaces.database(0).inspect(key.getBytes(UTF_8));
    return (JsonDocument) Objects.requireNonNull(entry).value();
  }
}
