package io.engramdb.node.feed;

import io.engramdb.node.checkpoint.ShardSnapshotter;
import io.engramdb.node.checkpoint.SlotExport;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.rdb.ExportWriter;
import io.engramdb.node.rdb.RdbTee;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.Workers;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.ModuleSkippingVisitor;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.txlog.api.RecordKind;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves one replica of another make: a snapshot of this node's own that is not older than the
 * request, as an RDB file, then the committed records behind it, read from this node's log and said
 * as commands ({@link ReplicaCommands}). So nothing leaves that is not committed, the shard does
 * nothing for it but the snapshot, and nothing is held in memory but one piece at a time: a replica
 * that is slow makes this thread wait, and if the log is cut meanwhile, the connection ends.
 *
 * <p>One thread of its own, which blocks.
 */
public final class ReplicaFeed {

  /** What it needs of its node; any thread. */
  public interface Member {
    /** The table with which the shard replays its log. */
    CommandTable commands();

    /** Newest index whose effect memory holds, acknowledged or not. */
    long appliedIndex();

    CommittedLog log();

    SnapshotStatus snapshots();

    /** Begins a snapshot; null, or why it can't. */
    @Nullable String startSnapshot();

    /** The newest snapshot of this history; null without one. */
    @Nullable SnapshotManifest newest() throws IOException;

    SeekableByteChannel open(SnapshotManifest snapshot) throws IOException;

    ModuleTypes moduleTypes();

    /** How long nothing may happen before the replica is told so. */
    long pingMs();

    /** Sets this feed's share of the memory budget; waits for room, and fails if none comes. */
    void reserve(long bytes) throws IOException;

    /** As {@link #reserve}, with what reading that snapshot and writing it again needs. */
    void reserveToConvert(SnapshotManifest snapshot) throws IOException;
  }

  /** The connection. */
  public interface Peer {
    /**
     * Sends bytes, and waits while too much waits for the replica.
     *
     * @throws IOException if it is gone
     */
    void send(byte[] bytes) throws IOException;

    /**
     * Whether the replica has said how far it is.
     *
     * @throws IOException if it is gone
     */
    boolean hasAcknowledged() throws IOException;

    /** Everything up to this log index has been sent. */
    void sent(long index);
  }

  /**
   * What the replica has asked for.
   *
   * @param partial by PSYNC, not by SYNC
   * @param endMark it takes a snapshot of which nobody knows the length
   * @param functionsOnly of the snapshot, and nothing behind it
   * @param server it serves clients itself, so it wants what is behind the snapshot
   * @param logIndex it wants to know which position of the log it has
   * @param slots it is another shard of this cluster, which takes everything as it is here
   * @param filter restricts the feed to some slots; null for all keys
   */
  public record Request(
      boolean partial,
      boolean endMark,
      boolean functionsOnly,
      boolean server,
      boolean logIndex,
      boolean slots,
      @Nullable SlotFilter filter) {}

  /** Indexes that are read at once: the largest records must fit. */
  private static final int INDEXES_PER_READ = 16;

  /** Bytes that are sent at once, but for a larger record's. */
  private static final int PIECE_BYTES = 64 << 10;

  private static final int MARK_BYTES = 40;
  private static final long IDLE_MS = 2;
  private static final long ACKNOWLEDGED_POLL_MS = 10;
  private static final long SNAPSHOT_POLL_MS = 100;
  private static final long SNAPSHOT_LIMIT_MS = 600_000;

  /** How long a replica may load a snapshot. */
  private static final long LOADING_LIMIT_MS = 3_600_000;

  /** How often a replica that waits is told that we are there, and looked for. */
  private static final long ALIVE_MS = 1000;

  /** Age up to which a snapshot serves several replicas: each one of its own cuts the log. */
  private static final long YOUNG_MS = 60_000;

  private static final int ATTEMPTS = 3;

  private final Member member;
  private final Peer peer;
  private final Workers workers;
  private final Request request;
  private final String replicationId;
  private final EffectReader effects = new EffectReader();
  private ReplicaCommands commands;
  private final StreamMarks marks = new StreamMarks();
  private long aliveNs;

  /** Bytes of the stream, counted from the offset that the replica was told. */
  private long offset;

  /** Newest position of the log whose effects were said. */
  private long saidIndex;

  /** The one for which an offset was remembered last. */
  private long markedIndex;

  private long reservedBytes;

  private volatile boolean asked;

  /**
   * A feed.
   *
   * @param replicationId 40 hexadecimal digits
   */
  public ReplicaFeed(
      Member member, Peer peer, Request request, String replicationId, Workers workers) {
    this.workers = workers;
    aliveNs = workers.nanoTime();
    this.member = member;
    commands = new ReplicaCommands(member.commands(), false, false, ModuleTypes.NONE);
    this.peer = peer;
    this.request = request;
    this.replicationId = replicationId;
  }

  /**
   * Serves the replica as long as it is there.
   *
   * @throws IOException if it has gone, or can't be served any more
   * @throws InterruptedException the node ends
   */
  public void run() throws IOException, InterruptedException {
    try (SlotExport export = request.filter == null ? null : request.filter.export()) {
      LogCursor cursor = export == null ? sendSnapshot() : sendExport(export);
      saidIndex = cursor.nextIndex() - 1;
      offset = Math.max(0, saidIndex);
      sendLog(cursor);
    }
  }

  private void sendLog(LogCursor cursor) throws IOException, InterruptedException {
    CommittedLog log = member.log();
    member.reserve(0);
    awaitLoaded();
    long saidNs = workers.nanoTime();
    while (true) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      long committed = log.lastIndex();
      if (cursor.nextIndex() <= committed) {
        cursor.read(committed, INDEXES_PER_READ, this::say);
        saidIndex = effects.isWithinRun() ? saidIndex : cursor.nextIndex() - 1;
      } else {
        workers.pause(IDLE_MS);
        long idleMs = TimeUnit.NANOSECONDS.toMillis(workers.nanoTime() - saidNs);
        if (idleMs >= member.pingMs()) {
          commands.ping();
        }
        if (isTimeForAlive()) {
          // Fails if the connection is gone.
          peer.hasAcknowledged();
        }
      }
      boolean caughtUp = cursor.nextIndex() > committed;
      if (caughtUp) {
        sayWhereItIs();
      }
      if (commands.sizeBytes() > PIECE_BYTES || (commands.sizeBytes() > 0 && caughtUp)) {
        for (byte[] said : commands.take()) {
          sendPieces(said, 0, said.length);
          offset += said.length;
        }
        saidNs = workers.nanoTime();
      }
      reserveForOpenRun();
      if (commands.sizeBytes() == 0) {
        peer.sent(cursor.nextIndex() - 1);
      }
    }
  }

  /** The replica has everything: it is told so, and asked, if either is wanted. */
  private void sayWhereItIs() {
    if (saidIndex > markedIndex) {
      markedIndex = saidIndex;
      marks.add(offset + commands.sizeBytes(), saidIndex);
      if (request.logIndex) {
        commands.logIndex(saidIndex);
      }
    }
    if (asked) {
      asked = false;
      commands.askForOffset();
    }
  }

  /** Asks the replica how far it is, as soon as it was sent everything. Any thread. */
  public void askForOffset() {
    asked = true;
  }

  /** The position of the log that a replica has which acknowledges an offset. Any thread. */
  public long indexAt(long acknowledgedOffset) {
    return marks.indexAt(acknowledgedOffset);
  }

  /** A replica finds the end mark only if nothing follows it. */
  private void awaitLoaded() throws IOException, InterruptedException {
    long endNs = workers.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LOADING_LIMIT_MS);
    while (request.endMark && !peer.hasAcknowledged()) {
      if (workers.nanoTime() > endNs) {
        throw new IOException("it does not say that it has loaded the snapshot");
      }
      workers.pause(ACKNOWLEDGED_POLL_MS);
    }
  }

  private boolean isTimeForAlive() {
    long nowNs = workers.nanoTime();
    if (nowNs - aliveNs < TimeUnit.MILLISECONDS.toNanos(ALIVE_MS)) {
      return false;
    }
    aliveNs = nowNs;
    return true;
  }

  /** An empty line before the snapshot means nothing, but that we are there. */
  private void sayAlive() throws IOException {
    if (isTimeForAlive()) {
      send("\n");
    }
  }

  /** A large run is held as parts and joined, then joined and as arguments. */
  private void reserveForOpenRun() throws IOException {
    long bytes = 2L * effects.openRunBytes();
    if (bytes != reservedBytes) {
      member.reserve(bytes);
      reservedBytes = bytes;
    }
  }

  private void say(long term, long index, RecordKind kind, byte[] payload) {
    if (kind == RecordKind.DATA) {
      SlotFilter filter = request.filter;
      for (List<EffectReader.Effect> batch : effects.read(term, payload)) {
        commands.say(filter == null ? batch : filter.select(batch));
      }
    }
  }

  // --- the snapshot

  /** A snapshot and its file, which stays readable if it is removed meanwhile. */
  private record Opened(SnapshotManifest snapshot, SeekableByteChannel file) {}

  private LogCursor sendSnapshot() throws IOException, InterruptedException {
    Opened opened = open();
    SnapshotManifest snapshot = opened.snapshot;
    try (SeekableByteChannel file = opened.file) {
      member.reserveToConvert(snapshot);
      // Another shard takes whatever there is: then the answer, for which a file may have to be
      // read,
      // does not matter.
      int version = request.slots ? RdbVersion.NEWEST_WRITTEN : oldestVersion(snapshot, file);
      boolean expires = !request.slots && version >= RdbVersion.REDIS_7_4;
      commands =
          new ReplicaCommands(member.commands(), expires, request.slots, member.moduleTypes());
      announceFullSync(snapshot.index());
      if (request.endMark) {
        String mark = mark(snapshot);
        send("$EOF:" + mark + "\r\n");
        write(opened, version, new Pieces());
        send(mark);
      } else {
        Counter counter = new Counter();
        write(opened, version, counter);
        send("$" + counter.sizeBytes + "\r\n");
        write(opened, version, new Pieces());
      }
    }
    return new LogCursor(member.log(), snapshot.index() + 1).continuing(snapshot.runningChecksum());
  }

  private LogCursor sendExport(SlotExport export) throws IOException, InterruptedException {
    try (SeekableByteChannel file = awaitFile(export)) {
      commands = new ReplicaCommands(member.commands(), true, true, member.moduleTypes());
      commands.forwardEffectsOf(Objects.requireNonNull(request.filter).states());
      announceFullSync(export.pin().index());
      send("$" + file.size() + "\r\n");
      InputStream in = Channels.newInputStream(file);
      for (long left = file.size(); left > 0; left -= PIECE_BYTES) {
        peer.send(in.readNBytes(PIECE_BYTES));
      }
    }
    return new LogCursor(member.log(), export.pin().index() + 1).moving(export.pin());
  }

  private SeekableByteChannel awaitFile(SlotExport export)
      throws IOException, InterruptedException {
    try {
      SeekableByteChannel file;
      while ((file = export.poll()) == null) {
        sayAlive();
        workers.pause(ACKNOWLEDGED_POLL_MS);
      }
      return file;
    } catch (IOException e) {
      send("-ERR cannot export the slots: " + e.getMessage() + "\r\n");
      throw e;
    }
  }

  private void announceFullSync(long index) throws IOException {
    if (request.partial) {
      send("+FULLRESYNC " + replicationId + " " + Math.max(0, index) + "\r\n");
    }
  }

  private Opened open() throws IOException, InterruptedException {
    for (int i = 0; i < ATTEMPTS; i++) {
      SnapshotManifest snapshot = snapshot();
      try {
        return new Opened(snapshot, member.open(snapshot));
      } catch (NoSuchFileException e) {
        // It was the older of two a moment later.
        continue;
      }
    }
    throw new IOException("snapshots come faster than they are read");
  }

  /**
   * The oldest version that a replica can get: 12 if fields expire, and 14 for arrays. The snapshot
   * may have a later one for what streams have, which replicas are not told.
   */
  private static int oldestVersion(SnapshotManifest snapshot, SeekableByteChannel file)
      throws IOException {
    if (snapshot.rdbVersion() <= RdbVersion.REDIS_7_4) {
      boolean expires = snapshot.rdbVersion() == RdbVersion.REDIS_7_4;
      return expires ? RdbVersion.REDIS_7_4 : RdbVersion.REDIS_7_0;
    }
    NeededVersion needed = new NeededVersion();
    reader(file).read(needed);
    return needed.version;
  }

  private static RdbReader reader(SeekableByteChannel file) throws IOException {
    return RdbReader.of(
            Channels.newInputStream(file.position(0)), RdbLimits.DEFAULT, ModulePolicy.FAIL)
        .acceptModules(_ -> true);
  }

  private static String mark(SnapshotManifest snapshot) {
    String digits =
        snapshot.digest() + Long.toHexString(System.nanoTime()) + "0".repeat(MARK_BYTES);
    return digits.substring(0, MARK_BYTES);
  }

  /**
   * A snapshot that holds at least what had been applied when this was called: tools may want
   * nothing but that. A server gets what is missing from the log, so a young one does.
   */
  private SnapshotManifest snapshot() throws IOException, InterruptedException {
    long wanted = member.appliedIndex();
    SnapshotManifest present = member.newest();
    if (present != null && request.server && isYoung(present)) {
      return present;
    }
    long endNs = workers.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SNAPSHOT_LIMIT_MS);
    boolean begun = false;
    while (workers.nanoTime() < endNs) {
      SnapshotStatus status = member.snapshots();
      if (status.savedIndex() >= wanted) {
        SnapshotManifest newest = member.newest();
        if (newest != null && newest.index() >= wanted) {
          return newest;
        }
      }
      if (!status.running()) {
        if (begun && status.lastFailed()) {
          throw new IOException("no snapshot can be made");
        }
        String refusal = member.startSnapshot();
        if (refusal != null && !refusal.equals(ShardSnapshotter.IN_PROGRESS)) {
          throw new IOException(refusal);
        }
        begun |= refusal == null;
      }
      sayAlive();
      workers.pause(SNAPSHOT_POLL_MS);
    }
    throw new IOException("a snapshot takes too long");
  }

  private boolean isYoung(SnapshotManifest snapshot) {
    long ageMs = Math.abs(System.currentTimeMillis() - snapshot.createdMs());
    return ageMs >= 0 && ageMs < YOUNG_MS && member.log().firstIndex() <= snapshot.index() + 1;
  }

  private void write(Opened opened, int version, OutputStream to) throws IOException {
    RdbReader from = reader(opened.file);
    try (OutputStream buffered = new BufferedOutputStream(to, PIECE_BYTES)) {
      // Only Engram asks for log positions, and it builds the caches of module values itself.
      RdbWriter writer =
          request.logIndex
              ? new RdbWriter(buffered, version, false)
              : ExportWriter.ofReplica(
                  buffered, version, member.moduleTypes(), bytes -> hold(opened, bytes));
      writer.header(writer.version());
      RdbVisitor wanted = request.functionsOnly ? new Functions(writer::function) : writer;
      // Remarks of ours and hints stay behind.
      from.read(new RdbTee(new Functions(source -> {}), wanted, (name, value) -> {}));
      writer.end();
    }
  }

  private void hold(Opened opened, long valueBytes) throws IOException {
    if (valueBytes == 0) {
      member.reserveToConvert(opened.snapshot);
    } else {
      member.reserve(valueBytes);
    }
  }

  private void sendPieces(byte[] bytes, int offset, int length) throws IOException {
    for (int at = 0; at < length; at += PIECE_BYTES) {
      int end = offset + Math.min(length, at + PIECE_BYTES);
      peer.send(Arrays.copyOfRange(bytes, offset + at, end));
    }
  }

  private void send(String text) throws IOException {
    peer.send(text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Takes the source of a function library. */
  private interface Library {
    void take(byte[] source) throws IOException;
  }

  /** Looks for arrays, and for hash fields that expire. */
  private static final class NeededVersion extends ModuleSkippingVisitor {
    private int version = RdbVersion.REDIS_7_0;

    @Override
    protected void begin(RdbKey key, Kind kind, long count) {}

    @Override
    public void field(byte[] field, byte[] value, long expireAtMs) {
      if (expireAtMs != RdbKey.NO_EXPIRY) {
        version = Math.max(version, RdbVersion.REDIS_7_4);
      }
    }

    @Override
    protected void beginModule(RdbKey key, String module) {
      if (module.equals(ModuleType.ARRAY)) {
        version = RdbVersion.REDIS_8_8;
      }
    }
  }

  /** Takes function libraries and no keys. */
  private static final class Functions extends ModuleSkippingVisitor {
    private final Library to;

    Functions(Library to) {
      this.to = to;
    }

    @Override
    public void function(byte[] source) throws IOException {
      to.take(source);
    }

    @Override
    protected void begin(RdbKey key, Kind kind, long count) {}
  }

  /** Sends what is written, a piece at a time. */
  private final class Pieces extends OutputStream {
    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      sendPieces(bytes, offset, length);
    }
  }

  /** Counts what is written. */
  private final class Counter extends OutputStream {
    private long sizeBytes;

    @Override
    public void write(int b) {
      sizeBytes++;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      sizeBytes += length;
      sayAlive();
    }
  }
}
