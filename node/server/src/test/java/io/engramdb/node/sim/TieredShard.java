package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.MemoryColdStore;
import io.engramdb.node.engine.TierStats;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.resp.Resp2ReplyWriter;
import io.engramdb.node.session.Connection;
import io.engramdb.node.session.Session;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.EffectLog;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A lone primary with real sessions, whose clock and flash reads a test controls. */
@NullMarked
final class TieredShard {

  enum Mode {
    OFF,
    LRU,
    SPILL_ALL
  }

  private static final long EPOCH = 1;

  private final ArrayDeque<Runnable> pendingReads = new ArrayDeque<>();
  final MemoryColdStore store = new MemoryColdStore(pendingReads::add);
  final Keyspaces keyspaces = new Keyspaces(SimNode.DATABASES, null);
  final ManualScheduler scheduler = new ManualScheduler(SimScheduler.BIRTH_MS);
  final MemoryBudget budget = new MemoryBudget(64 << 20);
  final Shard shard;
  boolean readsStalled;

  private final List<byte[]> log = new ArrayList<>();
  private final SessionRegistry sessions;
  private final Client client;
  private int appended;
  private int committed;

  TieredShard(Mode mode) {
    this(mode, table -> {});
  }

  TieredShard(Mode mode, CommandFamily more) {
    if (mode != Mode.OFF) {
      keyspaces.enableTier(store, budget, mode == Mode.SPILL_ALL);
    }
    EffectLog effects =
        (epoch, _, kind, bytes, offset, length) -> {
          if (kind == EffectLog.Kind.DATA) {
            log.add(Arrays.copyOfRange(bytes, offset, offset + length));
          }
          return new EffectLog.Position(epoch, ++appended);
        };
    shard =
        new Shard(
            new Shard.Parts(
                keyspaces,
                effects,
                scheduler,
                new SplittableRandom(1),
                new NodeMetrics(),
                250,
                budget));
    shard.start(CommandSet.of(SimNode.table(more)));
    shard.enter(ShardState.CATCHING_UP);
    shard.enter(ShardState.WAITING_OUT);
    shard.lead(EPOCH, null);
    Resp2ReplyWriter writer = new Resp2ReplyWriter();
    sessions =
        new SessionRegistry(
            shard,
            scheduler,
            (_, buffer) -> {
              writer.target(buffer);
              return writer;
            },
            state -> state.authenticated = true);
    client = connect();
  }

  Client connect() {
    return new Client();
  }

  /** Sends one request, whose arguments are separated by spaces, and returns its reply. */
  String call(String request) {
    client.send(request);
    List<String> replies = client.replies();
    assertEquals(1, replies.size(), request);
    return replies.getFirst();
  }

  TierStats stats() {
    return keyspaces.tier().stats();
  }

  boolean isCold(String key) {
    return keyspaces.database(0).inspect(Bytes.utf8(key).array()).isCold();
  }

  /** Advances the clock and runs all timers. */
  void tick(long ms) {
    scheduler.advance(ms);
    scheduler.runTimers();
    settle();
  }

  /** Runs tasks, reads and commits until none is left. */
  void settle() {
    while (true) {
      scheduler.runReady();
      if (!readsStalled && !pendingReads.isEmpty()) {
        pendingReads.removeLast().run();
      } else if (committed < appended) {
        shard.committed(EPOCH, ++committed);
      } else if (shard.isDrained()) {
        return;
      } else {
        scheduler.advance(1);
        scheduler.runTimers();
      }
    }
  }

  Keyspaces replayInto(Keyspaces replica) {
    ReplayExecutor replay = new ReplayExecutor(shard.commandTable(), replica);
    log.forEach(record -> replay.apply(EPOCH, record));
    return replica;
  }

  /** Checks the counters, that no record has leaked, and that an untiered replica is equal. */
  void verify() {
    KeyspaceValidator.validate(keyspaces);
    assertEquals(store.storedBytes(), stats().storedBytes());
    assertEquals(
        Digest.of(replayInto(new Keyspaces(SimNode.DATABASES, null))), Digest.of(keyspaces));
    tick(0);
    tick(0);
    assertEquals(0, budget.usedBytes(MemoryBudget.Use.TEMPORARY));
  }

  /** A connection without a socket. */
  final class Client implements Connection {
    private final ArrayDeque<Args> input = new ArrayDeque<>();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    final Session session = sessions.open(this, "client", "server");

    /** Sends a pipeline. */
    void send(String... requests) {
      Args[] batch =
          Stream.of(requests).map(each -> Args.of(each.split(" ", -1))).toArray(Args[]::new);
      input.addAll(List.of(batch));
      if (batch.length > 1) {
        session.preview(batch, batch.length);
      }
      resume();
      settle();
    }

    /** Takes the replies that have arrived. */
    List<String> replies() {
      List<Object> replies = SimReply.parse(output.toByteArray(), output.size(), new int[1]);
      output.reset();
      return replies.stream().map(Object::toString).toList();
    }

    @Override
    public void resume() {
      while (!input.isEmpty() && session.submit(input.getFirst())) {
        input.removeFirst();
      }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      output.write(bytes, offset, length);
    }

    @Override
    public void flush() {}

    @Override
    public long unsentBytes() {
      return 0;
    }

    @Override
    public void closeAfterFlush() {
      close();
    }

    @Override
    public void close() {
      session.closed();
    }
  }
}
