package io.engramdb.node.changes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.PartData;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.changes.v1.ShardRequest.Kind;
import io.engramdb.node.changes.v1.ShardRequest.Source;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.config.StorageNames;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.extension.ShardLog;
import io.engramdb.node.feed.CommittedLog;
import io.engramdb.node.peer.CallType;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.snapshot.time.ClockHistory;
import io.engramdb.snapshot.time.Eras;
import io.engramdb.snapshot.time.Occurrence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@link ShardRequest}s about this node's shard, and from the archive about removed ones. A
 * request starts and ends on the shard thread, and reads on a worker.
 */
final class ShardService implements AutoCloseable {
  /** After this long, a blocked reader checks that it still waits on a working node. */
  static final long WAIT_MS = 5000;

  private static final int WORKERS = 2;
  private static final int MAX_QUEUED = 4096;
  private static final long IDLE_WORKER_SECONDS = 10;

  private final ServerFeature.Host host;
  private final CallType<ShardRequest, ShardReply> call;
  private final ScanOutput.@Nullable Factory outputs;
  private final ShardLog durable;
  private final CommittedLog log;
  private final CommitWatch commits;
  private final ReaderPins pins;
  private final Exports exports;
  private final Archives archives;
  private final LongAdder archiveReads = new LongAdder();

  /** A slow store must not delay the readers that keep up. */
  private final ExecutorService logWorkers = workers("changes");

  private final ExecutorService archiveWorkers = workers("changes-archive");

  /** Work for a worker. */
  @FunctionalInterface
  private interface Job {
    ShardReply run(CallMemory memory) throws IOException;
  }

  /** Without {@code outputs}, a read returns the events of CHANGES. */
  ShardService(ServerFeature.Host host, String callName, ScanOutput.@Nullable Factory outputs) {
    this.host = host;
    this.outputs = outputs;
    call = new CallType<>(callName, ShardRequest.parser(), ShardReply.parser());
    durable = host.durable();
    log = durable.committed();
    commits = new CommitWatch(host);
    pins = new ReaderPins(host.scheduler(), durable::retain);
    exports = new Exports(host);
    archives =
        new Archives(host.config().configuration().text("snapshot-store"), host.storage().stores());
  }

  private static ExecutorService workers(String name) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            WORKERS,
            WORKERS,
            IDLE_WORKER_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_QUEUED),
            Thread.ofPlatform().name(name + "-", 1).daemon().factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  CallType<ShardRequest, ShardReply> call() {
    return call;
  }

  ReaderPins pins() {
    return pins;
  }

  Exports exports() {
    return exports;
  }

  LongAdder archiveReads() {
    return archiveReads;
  }

  /** Never fails: the reply has a status. */
  CompletableFuture<ShardReply> handle(ShardRequest request) {
    return CompletableFuture.completedFuture(request)
        .thenCompose(this::dispatch)
        .exceptionally(failure -> Refusal.of(failure).toReply());
  }

  private CompletableFuture<ShardReply> dispatch(ShardRequest request) {
    Part part = Part.of(request.getPart());
    if (!part.shard().equals(host.peers().shardId())) {
      return readRemoved(request, part);
    }
    Genesis genesis = durable.genesis();
    if (genesis == null || !host.shard().state().showsData()) {
      throw Refusal.retry("the node is loading");
    }
    UUID incarnation = genesis.incarnation();
    if (part.incarnation() != null && !part.incarnation().equals(incarnation)) {
      throw Refusal.foreign();
    }
    Part.Export export = part.export();
    if (export != null) {
      return readExport(request, part, export, incarnation);
    }
    return switch (request.getKind()) {
      case LOCATE -> locate(part, incarnation);
      case WAIT ->
          commits
              .awaitIndex(part.position().index(), WAIT_MS)
              .thenApply(_ -> ShardReply.getDefaultInstance());
      default -> readLog(request, part, incarnation);
    };
  }

  /** Returns those of the slots that the shard owns, unless it has none or this is no primary. */
  static SlotSet ownedOnPrimary(FeatureShard shard, SlotSet wanted) {
    if (shard.state() != ShardState.LEADING) {
      throw Refusal.retry("its primary is changing");
    }
    SlotSet owned = shard.keyspaces().ownedSlots();
    if (owned.common(wanted).isEmpty()) {
      throw Refusal.retry("slots are moving");
    }
    return owned.common(wanted);
  }

  private CompletableFuture<ShardReply> locate(Part part, UUID incarnation) {
    FeatureShard shard = host.shard();
    SlotSet slots = ownedOnPrimary(shard, part.slots());
    long slotsVersion = shard.keyspaces().slots().version();
    return commits
        .confirm()
        .thenApply(
            _ -> {
              if (shard.keyspaces().slots().version() != slotsVersion) {
                throw Refusal.retry("slots are moving");
              }
              // The applied index is later only if it lies inside a split batch.
              long index = shard.committedBatchIndex();
              Integer checksum = index == durable.appliedIndex() ? durable.runningChecksum() : null;
              Part placed = part.placed(incarnation, new Position(index + 1, 0, checksum), slots);
              return ShardReply.newBuilder()
                  .setPart(placed.toData())
                  .setLastWriteMs(durable.logTime())
                  .build();
            });
  }

  private CompletableFuture<ShardReply> readLog(ShardRequest request, Part part, UUID incarnation) {
    Source source = request.getSource();
    long index = part.position().index();
    boolean seeks = request.getKind() == Kind.SEEK;
    if (source == Source.ARCHIVE
        ? !archives.isConfigured()
        : source == Source.LOG && !seeks && index < host.status().firstIndex()) {
      throw Refusal.missing(index);
    }
    long retained =
        request.hasRetainedIndex() ? Math.min(index, request.getRetainedIndex()) : index;
    if (request.getKind() == Kind.READ && source != Source.REST_OF_LOG) {
      pins.renew(request.getReader(), index, retained);
    }
    return commits
        .confirmedEnd()
        .thenCompose(end -> readConfirmed(request, part, new LogView(log, incarnation, end)))
        .thenApply(
            reply -> {
              PartData next = reply.getPart();
              if (request.getKind() == Kind.READ
                  && next.getSlotsCount() + next.getArrivingCount() == 0) {
                pins.finish(request.getReader(), index, retained);
              }
              return reply;
            });
  }

  private CompletableFuture<ShardReply> readConfirmed(
      ShardRequest request, Part part, LogView local) {
    Scan scan = new Scan(request);
    if (request.getSource() == Source.ARCHIVE) {
      archiveReads.increment();
      return work(
          archiveWorkers,
          request,
          memory -> {
            ArchivedLog whole = archives.open(host.storage().logId(), local.incarnation(), log);
            LogView view = new LogView(whole, local.incarnation(), local.endIndex());
            return scan.run(part, view, memory);
          });
    }
    if (request.getSource() == Source.LOG) {
      return work(logWorkers, request, memory -> scan.run(part, local, memory));
    }
    int lastChecksum = durable.runningChecksum();
    return work(
        logWorkers,
        request,
        memory -> scan.run(afterGap(part, local, lastChecksum), local, memory));
  }

  /**
   * Moves a part to the start of the log if the compacted records cannot have had events for it:
   * either it still waits for its slots, or the running checksum proves that nothing was written.
   */
  private static Part afterGap(Part part, LogView view, int lastChecksum) throws IOException {
    Position before = part.position();
    long first = Math.max(before.index(), view.log().firstIndex());
    if (part.slots().isEmpty()) {
      return part.placed(view.incarnation(), Position.before(first), part.slots());
    }
    Integer checksum = before.checksum();
    if (checksum != null
        && before.skip() == 0
        && (checksum == lastChecksum || History.continues(view, first, checksum))) {
      return part.placed(view.incarnation(), new Position(first, 0, checksum), part.slots());
    }
    throw Refusal.missing(before.index());
  }

  private CompletableFuture<ShardReply> readRemoved(ShardRequest request, Part part) {
    if (request.getSource() != Source.ARCHIVE) {
      throw Refusal.retry("its address belongs to another shard");
    }
    if (!archives.isConfigured()) {
      throw Archives.notArchived();
    }
    archiveReads.increment();
    Scan scan = new Scan(request);
    return work(
        archiveWorkers,
        request,
        memory -> {
          ArchivedLog archive =
              archives.open(StorageNames.uuidOf(part.shard()), part.incarnation(), null);
          LogView view = new LogView(archive, archive.incarnation(), archive.lastIndex());
          return scan.run(part, view, memory);
        });
  }

  private CompletableFuture<ShardReply> readExport(
      ShardRequest request, Part part, Part.Export place, UUID incarnation) {
    Exports.Entry export = exports.find(part, place.id());
    Position start = Position.before(export.index() + 1);
    Part placed = part.placed(incarnation, start, part.slots().common(export.slots()));
    if (request.getKind() == Kind.EXPORT) {
      return completedFuture(ShardReply.newBuilder().setPart(placed.toData()).build());
    }
    Scan scan = new Scan(request);
    long timeMs = export.timeMs();
    ExportReader reader;
    try {
      reader = export.reader();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return work(logWorkers, request, memory -> scan.snapshot(placed, place, timeMs, reader, memory))
        .whenComplete(
            (reply, _) -> {
              if (reply != null && !reply.getPart().hasExport()) {
                export.finish();
              } else if (reply == null && reader.hasFailed()) {
                exports.drop(export);
              }
            });
  }

  private CompletableFuture<ShardReply> work(
      ExecutorService workers, ShardRequest request, Job job) {
    CallMemory memory = new CallMemory(host, request);
    Supplier<ShardReply> task =
        () -> {
          try {
            return job.run(memory);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          } finally {
            memory.release();
          }
        };
    return CompletableFuture.supplyAsync(task, workers)
        .whenCompleteAsync((_, _) -> {}, host.scheduler()::execute);
  }

  /** Workers are not interrupted, which would close the log's files. */
  @Override
  public void close() {
    logWorkers.shutdown();
    archiveWorkers.shutdown();
    exports.close();
    archives.close();
  }

  /** The worker's side of a request. It is created on the shard thread. */
  private final class Scan {
    private final ShardRequest request;
    private final CommandTable table = host.shard().commandTable();
    private final ModuleTypes moduleTypes = host.shard().keyspaces().modules().types();
    private final ClockHistory ownClock;

    Scan(ShardRequest request) {
      this.request = request;
      ownClock = request.getKind() == Kind.SEEK ? durable.clockHistory() : ClockHistory.NONE;
    }

    private EventFilter filter(Part part, CallMemory memory) {
      EventCommands commands = new EventCommands(moduleTypes);
      Deadlines deadlines = new Deadlines(request.getCopy(), host.shard().time().currentMs());
      EventWriter out = new EventWriter(part.shard(), request.getResp3(), memory);
      return new EventFilter(
          request, table, commands, deadlines, out, host.peers().isClusterEnabled());
    }

    private ScanOutput output(Part part, CallMemory memory) {
      return outputs == null ? filter(part, memory) : outputs.create(request, memory::events);
    }

    ShardReply run(Part part, LogView view, CallMemory memory) throws IOException {
      return switch (request.getKind()) {
        case READ -> new LogScan(request, part, view, output(part, memory), memory::batch).run();
        case TAKES -> History.takes(request, part, view, memory::batch);
        case SEEK -> {
          // Clients name a Unix time, and other features a log time.
          long logTime = outputs == null ? locate(part, view) : request.getTimeMs();
          Position found = History.seek(view, logTime);
          Part placed = part.placed(view.incarnation(), found, part.slots());
          yield ShardReply.newBuilder().setPart(placed.toData()).build();
        }
        default -> throw Refusal.retry("its node runs an older release");
      };
    }

    private long locate(Part part, LogView view) throws IOException {
      ClockHistory steps =
          part.shard().equals(host.peers().shardId())
              ? ownClock
              : archives.clockOf(StorageNames.uuidOf(part.shard()), view.incarnation());
      Eras eras = Eras.read(steps.over(new LoggedTimes(view)), host.shard().time().currentMs());
      if (request.getSource() != Source.ARCHIVE
          && archives.isConfigured()
          && eras.lacksEarlierEras()) {
        throw Refusal.missing(view.log().firstIndex());
      }
      return eras.locate(request.getTimeMs(), Occurrence.ONLY);
    }

    ShardReply snapshot(
        Part part, Part.Export place, long timeMs, ExportReader reader, CallMemory memory)
        throws IOException {
      return new ExportScan(request, part, filter(part, memory)).run(place, timeMs, reader);
    }
  }
}
