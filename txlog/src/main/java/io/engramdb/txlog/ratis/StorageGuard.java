package io.engramdb.txlog.ratis;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Adds the durability steps that Ratis omits while a member runs: it syncs the directory before
 * anything relies on a vote, a term, a new segment or a truncation, and maintains the {@link
 * FlushMark}, the {@link StoredMembership} and the {@link VoteSuspension}.
 *
 * <p>The first I/O error is final, because a repeated fsync can succeed without writing anything:
 * it is reported, and every later flush and vote fails. Thread-safe.
 */
@NullMarked
final class StorageGuard implements Closeable {
  /** How far the mark can lag after a power cut. Syncing it per flush would double the latency. */
  private static final long MARK_SYNC_MS = 1000;

  private interface Step {
    void run() throws IOException;
  }

  private final MemberDirectory directory;
  private final StoredMembership membership;
  private final VoteSuspension suspension;
  private final Consumer<IOException> onFailure;
  private final RandomAccessFile markFile;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("log-flush-mark").daemon().factory());
  private final AtomicBoolean markDirty = new AtomicBoolean();

  /** First removed index of each truncation that the disk thread has yet to carry out. */
  private final ArrayDeque<Long> truncations = new ArrayDeque<>();

  private FlushMark mark;
  private volatile boolean closed;
  private volatile @Nullable IOException failure;
  private volatile RaftServer.@Nullable Division division;

  /** Takes over a directory that the recovery has prepared. */
  StorageGuard(MemberDirectory directory, LogRecovery recovery, Consumer<IOException> onFailure)
      throws IOException {
    this.directory = directory;
    this.onFailure = onFailure;
    membership = recovery.membership();
    suspension = recovery.suspension();
    mark = FlushMark.read(directory.flushMarkFile());
    markFile = new RandomAccessFile(directory.flushMarkFile().toFile(), "rw");
  }

  /** Call before the Ratis server starts. */
  void begin(RaftServer.Division member) {
    division = member;
    var _ =
        timer.scheduleWithFixedDelay(
            () -> {
              attempt(this::syncMark);
              attempt(this::checkRecovered);
            },
            MARK_SYNC_MS,
            MARK_SYNC_MS,
            TimeUnit.MILLISECONDS);
  }

  /** Makes Ratis' file creations, renames and deletions durable; terms and votes are renames. */
  void syncDirectory() {
    attempt(() -> ChecksummedFile.force(directory.segments()));
  }

  /** Throws if any step has failed. */
  void requireHealthy() throws IOException {
    IOException first = failure;
    if (first != null) {
      throw new IOException("the log's storage has failed: " + first.getMessage(), first);
    }
    if (closed) {
      throw new IOException("the log is closed");
    }
  }

  /** Throws unless this member may grant and request votes. */
  void requireVote() throws IOException {
    attempt(this::checkRecovered);
    requireHealthy();
    if (suspension.isActive()) {
      throw new IOException("this member does not vote until its log has recovered");
    }
  }

  /** Makes a vote durable before its request or reply is sent. A pre-vote stores nothing. */
  void syncVote(RequestVoteRequestProto request) throws IOException {
    if (!request.getPreVote()) {
      syncDirectory();
      requireHealthy();
    }
  }

  /** Ratis has stored a leader's term and not yet acknowledged anything in it. */
  void leaderChanged(boolean toSelf) {
    syncDirectory();
    if (toSelf) {
      // Under a membership with one voter, Ratis elects itself without requesting a vote.
      attempt(this::requireVote);
    }
  }

  boolean isRecovering() {
    return suspension.isActive();
  }

  /** Applying thread: a membership entry is committed. */
  void membershipCommitted(LogEntryProto entry) {
    attempt(() -> membership.committed(entry));
  }

  /** The stored membership entry, if any; call before the Ratis server starts. */
  @Nullable LogEntryProto storedMembership() {
    return membership.newest();
  }

  /** Disk thread: an entry was written, and possibly flushed. */
  synchronized void written() {
    RaftServer.Division member = division;
    if (member != null) {
      attempt(() -> writeMark(member.getRaftLog().getFlushIndex()));
    }
  }

  /** Lowers the mark durably before Ratis removes the entries from this index on. */
  synchronized void truncationQueued(long index) {
    truncations.add(index);
    attempt(this::storeMark);
  }

  /** Disk thread: Ratis has truncated and renamed the files, without syncing either. */
  synchronized void truncationDone() {
    truncations.poll();
    attempt(
        () -> {
          List<SegmentFile> segments = SegmentFile.list(directory.segments());
          if (!segments.isEmpty()) {
            ChecksummedFile.force(segments.getLast().path());
          }
          ChecksummedFile.force(directory.segments());
          storeMark();
        });
  }

  private void storeMark() throws IOException {
    writeMark(mark.index());
    markFile.getFD().sync();
  }

  private void writeMark(long flushedIndex) throws IOException {
    FlushMark next =
        truncations.isEmpty()
            ? new FlushMark(flushedIndex, false)
            : new FlushMark(Math.min(flushedIndex, Collections.min(truncations) - 1), true);
    if (!next.equals(mark)) {
      next.writeTo(markFile);
      mark = next;
      markDirty.set(true);
    }
  }

  private void syncMark() throws IOException {
    if (markDirty.getAndSet(false)) {
      markFile.getChannel().force(false);
    }
  }

  private void checkRecovered() throws IOException {
    RaftServer.Division member = division;
    if (!suspension.isActive()
        || member == null
        || !(member.getStateMachine() instanceof CommittedEntryStateMachine bridge)) {
      return;
    }
    TermIndex applied = bridge.getLastAppliedTermIndex();
    // In this order: while a truncation is pending, the flush index still counts removed entries.
    if (!suspension.outlasts(applied.getTerm())
        && !bridge.mustTruncate()
        && member.getRaftLog().getFlushIndex() >= applied.getIndex()) {
      suspension.reached(applied.getTerm());
    }
  }

  private void attempt(Step step) {
    if (closed || failure != null) {
      return;
    }
    try {
      step.run();
    } catch (IOException e) {
      failure = e;
      onFailure.accept(e);
    }
  }

  @Override
  public void close() throws IOException {
    timer.close();
    synchronized (this) {
      attempt(this::syncMark);
      closed = true;
      markFile.close();
    }
  }
}
