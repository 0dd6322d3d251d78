package io.engramdb.node.importer;

import io.engramdb.node.feature.Features;
import io.engramdb.node.replication.DatabaseMap;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.KeyWriter;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.RespInput;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.replication.SourceDialect;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Fills a cluster from a server that goes on serving: as its replica it takes a snapshot of all
 * keys, then every command, until it is told to end, has caught up, or has cut over. What it holds
 * is bounded; if the target is slow, the source's connection waits.
 *
 * <p>One thread does the work; another one acknowledges and tells the progress.
 */
public final class LiveImport implements AutoCloseable {
  /** What ends an import. */
  public enum Until {
    /** All keys of the snapshot. */
    SNAPSHOT,
    /** Everything that the source had when it was asked. */
    CAUGHT_UP,
    /** Writes of the source were paused, and everything before that is here. */
    CUT_OVER,
    /** It is told to end. */
    TOLD
  }

  /** What is wanted. */
  public record Order(
      ServerAddress source,
      DatabaseMap databases,
      Until until,
      boolean skipModules,
      int pauseMs,
      int reconnectMs) {}

  /** What has become of it. */
  public record Result(
      String state,
      long keys,
      long expired,
      long functions,
      long modules,
      long moduleCommands,
      long pendingLeftOut,
      long commands,
      long missedTimes,
      String replicationId,
      long offset,
      long definitions,
      List<String> warnings) {}

  /** What {@link #phase} may be. */
  private enum Phase {
    CONNECTING,
    SNAPSHOT,
    FOLLOWING,
    LOST
  }

  private static final int MAX_WARNINGS = 10_000;
  private static final int POLL_MS = 100;
  private static final long RETRY_MS = 500;
  private static final long TICK_MS = 1000;
  private static final int UNPAUSE_TIMEOUT_MS = 3000;

  /** Bytes behind the source at which writes are paused for a cut over. */
  private static final long CUT_OVER_LAG_BYTES = 1 << 20;

  /** The same in positions of the log, for a source that counts those. */
  private static final long CUT_OVER_LAG_RECORDS = 1000;

  private final Order order;
  private final ImportTarget target;
  private final InstantSource clock;
  private final ImportProgress progress;
  private final List<String> warnings = new ArrayList<>();
  private final AtomicBoolean stop = new AtomicBoolean();
  private final CountDownLatch tickerEnds = new CountDownLatch(1);

  private volatile @Nullable SourceLink link;
  private volatile Phase phase = Phase.CONNECTING;
  private volatile @Nullable RdbReader reading;
  private volatile String replicationId = "";
  private final SourceQuestions questions;
  private @Nullable KeyWriter writer;
  private @Nullable StreamPlayer player;
  private @Nullable ModuleFilter moduleFilter;

  /** Writes of the source may be paused by us. */
  private final AtomicBoolean pauses = new AtomicBoolean();

  /** When writes of the source were paused, or before; 0: they were not. */
  private long pausedNs;

  /** Position of the source that ends it; -1: not known yet. */
  private long end = -1;

  /** The newest position of its log that the source has told in its stream, and where; or -1. */
  private long toldIndex = -1;

  private long toldOffset = -1;

  private long askedNs = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(POLL_MS);

  public LiveImport(
      Order order, ImportTarget target, InstantSource clock, ImportProgress progress) {
    this.order = order;
    this.target = target;
    this.clock = clock;
    this.progress = progress;
    questions = new SourceQuestions(order.source);
  }

  /** Tells it to end as soon as what was received is in the target. */
  public void stop() {
    stop.set(true);
  }

  /** Does all of it. */
  public Result run() throws ImportFailedException {
    Thread ticker = Thread.ofPlatform().daemon().name("import-progress").start(this::tick);
    boolean done = false;
    try {
      takeSnapshot();
      if (order.until != Until.SNAPSHOT && !follow() && order.until != Until.TOLD) {
        throw new ImportException("it was told to end before it had what it was to wait for");
      }
      Objects.requireNonNull(writer).settle();
      target.drain();
      confirm();
      done = true;
      return result();
    } catch (SourceLink.RefusedException | ImportException e) {
      throw failed(String.valueOf(e.getMessage()), e);
    } catch (RdbException e) {
      throw failed(
          e.fault() == RdbFault.MODULE
              ? "the source has data of an unsupported module: "
                  + e.getMessage()
                  + ModulePolicy.SKIP_HINT
              : "the snapshot of the source can't be read: " + e.getMessage(),
          e);
    } catch (IOException e) {
      throw failed("the source " + order.source + ": " + e.getMessage(), e);
    } finally {
      tickerEnds.countDown();
      LockSupport.unpark(ticker);
      if (!done) {
        unpause();
      }
    }
  }

  private ImportFailedException failed(String reason, Exception cause) {
    unpause();
    try {
      // What came before may still be on its way.
      target.drain();
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
    if (writer == null) {
      return new ImportFailedException(reason + "; nothing was imported", cause);
    }
    String how =
        player == null
            ? "the target is incomplete"
            : "the target has what the source had at offset "
                + target.appliedOffset()
                + " of "
                + replicationId
                + ", and is incomplete";
    return new ImportFailedException(reason + "; " + how, cause);
  }

  private Result result() {
    KeyWriter keys = Objects.requireNonNull(writer);
    StreamPlayer played = player;
    String state =
        switch (order.until) {
          case SNAPSHOT -> "snapshot";
          case CAUGHT_UP -> "caught up";
          case CUT_OVER -> "cut over";
          case TOLD -> "stopped";
        };
    return new Result(
        state,
        keys.keys(),
        keys.expired(),
        keys.functions(),
        keys.modules(),
        Objects.requireNonNull(moduleFilter).skippedCommands(),
        target.leftOut(),
        played == null ? 0 : played.commands(),
        target.missedTimes(),
        replicationId,
        target.appliedOffset(),
        keys.definitions(),
        List.copyOf(warnings));
  }

  // --- everything at one moment

  private void takeSnapshot() throws IOException {
    SourceLink source = SourceLink.open(order.source);
    link = source;
    questions.connect();
    source.beginFullSync();
    replicationId = source.replicationId();
    long offset = source.offset();
    if (order.until == Until.CAUGHT_UP || order.until == Until.CUT_OVER) {
      // Whether it can be asked at all is better known before the work.
      positionOfSource();
    }
    phase = Phase.SNAPSHOT;
    target.begin();
    boolean follows = order.until != Until.SNAPSHOT;
    KeyWriter keys = new KeyWriter(target, order.databases, clock, follows, offset, stop);
    writer = keys;
    progress.snapshot(source.snapshotBytes(), questions.keys(order.databases));
    RdbReader reader =
        RdbReader.of(
            source.snapshot(),
            RdbLimits.DEFAULT,
            order.skipModules ? ModulePolicy.SKIP : ModulePolicy.FAIL);
    reading = reader;
    keys.importDefinitions(reader, this::warn);
    reader.acceptModules(Features.installed().valueTypes()::contains).read(keys);
    target.drain();
    source.endFullSync(reader.unconsumed());
    moduleFilter = new ModuleFilter(target, questions, order.skipModules, keys.modules());
    player =
        new StreamPlayer(moduleFilter, order.databases, source.offset(), keys.streamDatabase())
            .translating(new SourceDialect(() -> order.source, this::warn));
    phase = Phase.FOLLOWING;
    acknowledge();
    progress.snapshotEnds(keys);
  }

  private void warn(String message) {
    progress.say("warning: " + message);
    if (warnings.size() < MAX_WARNINGS) {
      warnings.add(message);
    }
  }

  // --- every command since

  /** True if there is nothing more to wait for, false if it was told to end. */
  private boolean follow() throws IOException {
    StreamPlayer playing = Objects.requireNonNull(player);
    long heardNs = System.nanoTime();
    while (!stop.get()) {
      try {
        if (isAtEnd()) {
          return true;
        }
        SourceLink source = Objects.requireNonNull(link);
        if (!source.hasBuffered()) {
          target.flush();
        }
        if (source.await(POLL_MS)) {
          heardNs = System.nanoTime();
          byte[][] words = source.next();
          long index = SourceLink.logIndex(words);
          if (index >= 0) {
            toldIndex = index;
            toldOffset = source.offset();
          }
          if (playing.play(words, source.offset())) {
            target.drain();
            acknowledge();
          }
        } else if (System.nanoTime() - heardNs
            > TimeUnit.MILLISECONDS.toNanos(SourceLink.SILENCE_MS)) {
          throw new IOException("nothing was heard for " + SourceLink.SILENCE_MS / 1000 + " s");
        }
      } catch (ImportException | SourceLink.RefusedException | RespInput.MalformedException e) {
        throw e;
      } catch (IOException e) {
        reconnect(playing, e);
        heardNs = System.nanoTime();
      }
    }
    return false;
  }

  /** Goes on behind the last whole command, if the source still has what follows it. */
  private void reconnect(StreamPlayer playing, IOException why) throws IOException {
    phase = Phase.LOST;
    closeLink();
    progress.say("the connection to the source was lost (" + why.getMessage() + ")");
    long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(order.reconnectMs);
    IOException last = why;
    while (!stop.get() && System.nanoTime() < deadlineNs) {
      try {
        link = SourceLink.resumed(order.source, replicationId, playing.position());
        playing.resume();
        replicationId = Objects.requireNonNull(link).replicationId();
        questions.connect();
        // It may be another server now, or one that has begun anew: nobody waits there for us.
        pausedNs = 0;
        end = -1;
        phase = Phase.FOLLOWING;
        progress.say("connected again, going on at offset " + playing.position());
        return;
      } catch (SourceLink.RefusedException | RespInput.MalformedException e) {
        throw e;
      } catch (IOException e) {
        last = e;
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
      }
    }
    if (!stop.get()) {
      throw new ImportException(
          "the source "
              + order.source
              + " can't be reached for "
              + TimeUnit.MILLISECONDS.toSeconds(order.reconnectMs)
              + " s: "
              + last.getMessage());
    }
  }

  // --- the end

  /** Whether there is nothing more to wait for. Asks the source while that is not known. */
  private boolean isAtEnd() throws IOException {
    if (order.until == Until.TOLD) {
      return false;
    }
    if (end < 0 && phase == Phase.FOLLOWING && isTimeToAsk()) {
      if (order.until == Until.CUT_OVER && pausedNs == 0 && isNear(positionOfSource())) {
        pause();
      }
      if (order.until == Until.CAUGHT_UP || pausedNs != 0) {
        end = questions.settledPosition(replicationId, order.until == Until.CUT_OVER);
      }
    }
    if (end >= 0) {
      checkPause();
      if (has(end)) {
        return true;
      }
      target.flush();
    }
    return false;
  }

  private boolean isNear(long position) {
    return questions.countsLog()
        ? position - toldIndex <= CUT_OVER_LAG_RECORDS
        : position - target.appliedOffset() <= CUT_OVER_LAG_BYTES;
  }

  /** Whether everything up to that position of the source is in the target. */
  private boolean has(long position) {
    return questions.countsLog()
        ? toldIndex >= position && target.appliedOffset() >= toldOffset
        : target.appliedOffset() >= position;
  }

  /** Looks once more whether it is still the source, and its writers wait. */
  private void confirm() throws IOException {
    if (order.until == Until.CUT_OVER) {
      positionOfSource();
      checkPause();
    }
  }

  private boolean isTimeToAsk() {
    if (System.nanoTime() - askedNs < TimeUnit.MILLISECONDS.toNanos(POLL_MS)) {
      return false;
    }
    askedNs = System.nanoTime();
    return true;
  }

  /** The source answers its writers again after a while, whatever becomes of us. */
  private void pause() throws IOException {
    // Of the time that the source counts nothing may be missed.
    pausedNs = System.nanoTime();
    pauses.set(true);
    try {
      questions.ask("CLIENT", "PAUSE", Integer.toString(order.pauseMs), "WRITE");
    } catch (RespClient.ErrorReply e) {
      pauses.set(false);
      throw new ImportException("the source can't pause its writers: " + e.getMessage());
    }
    progress.say(
        "writes of the source are paused for "
            + TimeUnit.MILLISECONDS.toSeconds(order.pauseMs)
            + " s");
  }

  /** Half of the pause belongs to whoever redirects the clients. */
  private void checkPause() throws IOException {
    long limitNs = TimeUnit.MILLISECONDS.toNanos(order.pauseMs / 2);
    if (pausedNs != 0 && System.nanoTime() - pausedNs > limitNs) {
      throw new ImportException("the target did not catch up in half of the pause; it is over");
    }
  }

  /** Lets writers of the source go on, if that can be done. On a connection of its own. */
  public void unpause() {
    if (pauses.getAndSet(false)) {
      try (RespClient client = RespClient.connect(order.source, UNPAUSE_TIMEOUT_MS)) {
        client.call("CLIENT", "UNPAUSE");
      } catch (IOException e) {
        progress.say("the source can't be told to go on: its pause ends by itself");
      }
    }
  }

  private long positionOfSource() throws IOException {
    return questions.position(replicationId, order.until == Until.CUT_OVER);
  }

  // --- beside the work

  /** Tells the source how far we are, once a second, and whoever looks. */
  private void tick() {
    while (tickerEnds.getCount() > 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MS));
      if (tickerEnds.getCount() == 0) {
        return;
      }
      RdbReader reader = reading;
      KeyWriter keys = writer;
      if (phase == Phase.SNAPSHOT && reader != null && keys != null) {
        progress.inSnapshot(keys, reader.offset());
      } else if (phase == Phase.FOLLOWING) {
        try {
          acknowledge();
        } catch (IOException e) {
          // Whoever reads that connection will see it.
        }
        progress.following(target.appliedOffset(), newestOffset());
      }
    }
  }

  /** Of the source; or of what was received, if it does not say. */
  private long newestOffset() {
    try {
      long position = positionOfSource();
      return questions.countsLog() ? target.sentOffset() : Math.max(target.sentOffset(), position);
    } catch (IOException e) {
      return target.sentOffset();
    }
  }

  private void acknowledge() throws IOException {
    SourceLink source = link;
    if (source != null && phase == Phase.FOLLOWING) {
      source.acknowledge(target.appliedOffset());
    }
  }

  private void closeLink() {
    SourceLink present = link;
    if (present != null) {
      present.close();
    }
  }

  @Override
  public void close() {
    closeLink();
    questions.close();
    target.close();
  }
}
