package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.LogListener;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.MemberRefusedException;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.patch.SegmentMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Thin bridge from Ratis to a {@link LogListener}: passes on, in order, and decides nothing but the
 * fence.
 *
 * <p>Ratis calls from several threads: the applying thread (committed entries, one after another,
 * no lock held), threads that hold its locks (elections, truncation), the disk thread (failure),
 * the proposer (start and fence of a transaction).
 */
class CommittedEntryStateMachine extends BaseStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(CommittedEntryStateMachine.class);
  private static final CompletableFuture<Message> DONE =
      CompletableFuture.completedFuture(Message.EMPTY);

  private final LogListener listener;
  private final NoticeLane lane;
  private final EpochGuard guard;
  private final LeadershipTracker leadership;
  private final LongSupplier currentTerm;

  /** Entries that all members rejected because their epoch is not their term; for display. */
  private final AtomicLong rejectedCount = new AtomicLong();

  private volatile LogPosition snapshot;
  private volatile boolean closing;

  /** First index of the leader's log when the listener was last told that it is too far behind. */
  private volatile long tooFarBehind;

  /** Truncations after which Ratis may still take for flushed what is not. */
  private final AtomicInteger truncationsDue = new AtomicInteger();

  /** Those of them that Ratis' disk thread has carried out; only that thread uses it. */
  private int truncationsDone;

  /** Null until the log is open. */
  private volatile @Nullable SegmentMemory segments;

  /** Set before Ratis starts. */
  private volatile @Nullable StorageGuard storage;

  /** Null until {@link #deferWhenBusy} is called. */
  private volatile @Nullable DeferredDelivery deferred;

  /** Whether this is the only member. */
  private volatile boolean alone;

  private volatile boolean droppedEntries;

  private volatile Supplier<String> departure = () -> "";

  /** Runs on Ratis' disk thread before each flush; tests stall or break a disk with it. */
  private volatile Runnable beforeFlush = () -> {};

  /**
   * A bridge.
   *
   * @param currentTerm the term that Ratis is in; asked only while the group exists
   * @param snapshot what was applied before the first entry that is wanted
   */
  CommittedEntryStateMachine(
      LogListener listener,
      NoticeLane lane,
      EpochGuard guard,
      LeadershipTracker leadership,
      LongSupplier currentTerm,
      LogPosition snapshot) {
    this.listener = listener;
    this.lane = lane;
    this.guard = guard;
    this.leadership = leadership;
    this.currentTerm = currentTerm;
    this.snapshot = snapshot;
  }

  /** The member is being closed by its owner: what Ratis says of it from now on is no failure. */
  void closing() {
    closing = true;
    SegmentMemory memory = segments;
    if (memory != null) {
      memory.close();
    }
  }

  /** Entries up to here are gone from the log, or will be. */
  void snapshot(LogPosition position) {
    snapshot = position;
  }

  void storage(StorageGuard storageGuard) {
    storage = storageGuard;
  }

  /** Sets what explains that Ratis closes a member that is being removed; empty for others. */
  void departure(Supplier<String> reason) {
    departure = reason;
  }

  StorageGuard storage() {
    return Objects.requireNonNull(storage);
  }

  /** The bridge of the group that a request is addressed to. */
  static CommittedEntryStateMachine of(RaftServer server, RaftRpcRequestProto request)
      throws IOException {
    RaftGroupId group = RaftGroupId.valueOf(request.getRaftGroupId().getId());
    return (CommittedEntryStateMachine) server.getDivision(group).getStateMachine();
  }

  /** Enables delivery from the disk; to be called before Ratis starts. */
  void deferWhenBusy(RaftServer.Division division, Path segmentFiles, LongSupplier freeDiskBytes) {
    deferred =
        new DeferredDelivery(division, segmentFiles, freeDiskBytes, this::deliver, this::failed);
  }

  /** Ends delivery from the disk; to be called after the lane was closed. */
  void closeDeferred() {
    DeferredDelivery later = deferred;
    if (later != null) {
      later.close();
    }
  }

  /** The newest index that the listener of a member has received. */
  static long deliveredIndex(RaftServer.Division division) {
    long applied = division.getInfo().getLastAppliedIndex();
    DeferredDelivery later = ((CommittedEntryStateMachine) division.getStateMachine()).deferred;
    return later == null ? applied : later.deliveredIndex(applied);
  }

  void logOpened(RaftLog log) {
    segments = new SegmentMemory(log);
  }

  /** Whether Ratis' cache may lack applied entries of the open segment. */
  boolean hasDroppedEntries() {
    return droppedEntries;
  }

  long rejectedCount() {
    return rejectedCount.get();
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId group, RaftStorage files)
      throws IOException {
    super.initialize(server, group, files);
    LogPosition position = snapshot;
    if (position.index() >= 0) {
      setLastAppliedTermIndex(TermIndex.valueOf(position.term(), position.index()));
    }
  }

  /** Position only: the files belong to the shard and are not moved by Ratis. */
  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    LogPosition position = snapshot;
    return position.index() < 0 ? null : new PositionOnly(position);
  }

  private record PositionOnly(LogPosition position) implements SnapshotInfo {
    @Override
    public TermIndex getTermIndex() {
      return TermIndex.valueOf(position.term(), position.index());
    }

    @Override
    public List<FileInfo> getFiles() {
      return List.of();
    }
  }

  // ---- proposing

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
    if (!(request.getMessage() instanceof ProposalMessage proposal)) {
      throw new IOException("only the shard's own process may propose");
    }
    TransactionContext context =
        TransactionContext.newBuilder()
            .setStateMachine(this)
            .setClientRequest(request)
            .setLogData(proposal.getContent())
            .setStateMachineContext(proposal)
            .build();
    proposal.context = context;
    return context;
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext context)
      throws StateMachineException {
    ProposalMessage proposal = (ProposalMessage) context.getStateMachineContext();
    try {
      guard.admit(proposal.epoch, proposal.sequence, currentTerm.getAsLong());
    } catch (EpochGuard.Fenced e) {
      // Without the "false" Ratis would make the leader step down: the fence is no illness of it.
      throw new StateMachineException("fenced: " + e.getMessage(), e, false);
    }
    return context;
  }

  // ---- committed entries: the applying thread

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext context) {
    LogEntryProto entry = context.getLogEntry();
    long term = entry.getTerm();
    long index = entry.getIndex();
    SegmentMemory memory = segments;
    if (memory != null) {
      memory.look();
    }
    int sizeBytes = entry.getStateMachineLogEntry().getLogData().size();
    if (!defers(index, sizeBytes, guard.isOwn(term) || listener.hasRoom(sizeBytes))) {
      deliver(entry);
    }
    if (memory != null && !alone) {
      memory.applied(index);
    }
    updateLastAppliedTermIndex(term, index);
    return DONE;
  }

  private boolean defers(long index, int sizeBytes, boolean listenerHasRoom) {
    DeferredDelivery later = deferred;
    return later != null && later.defer(index, sizeBytes, listenerHasRoom);
  }

  private void deliver(LogEntryProto entry) {
    long term = entry.getTerm();
    long index = entry.getIndex();
    if (!entry.hasStateMachineLogEntry()) {
      deliverInternal(term, index);
      return;
    }
    guard.committed(term);
    SegmentMemory memory = segments;
    if (memory != null && alone) {
      droppedEntries = true;
      memory.appliedAlone(index);
    }
    try {
      deliver(term, index, entry.getStateMachineLogEntry().getLogData());
    } catch (IOException e) {
      // The disk gave other bytes than were written, or a newer version wrote them: the shard can't
      // go on, and must not go on without this record.
      IOException cause =
          new IOException("record " + term + ":" + index + ": " + e.getMessage(), e);
      failed(cause);
      throw new IllegalStateException(cause);
    }
  }

  private void deliver(long term, long index, ByteString logData) throws IOException {
    RecordEnvelope record = RecordEnvelope.header(logData);
    if (record.epoch() != term) {
      long count = rejectedCount.incrementAndGet();
      LOG.error(
          "record {}:{} carries epoch {} and is rejected by all members; {} so far",
          term,
          index,
          record.epoch(),
          count);
      lane.deliver(() -> listener.onInternalEntry(term, index));
      return;
    }
    boolean mine = guard.isOwn(term);
    byte[] payload = mine ? null : payload(record.kind(), logData);
    lane.deliver(
        () ->
            listener.onCommitted(
                term, index, record.epoch(), record.sequence(), record.kind(), payload, mine));
  }

  /** The bytes that the listener gets. */
  byte[] payload(RecordKind kind, ByteString logData) throws IOException {
    return RecordEnvelope.payload(logData);
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    super.notifyTermIndexUpdated(term, index);
    leadership.internalEntryApplied(index);
    if (!defers(index, 0, true)) {
      deliverInternal(term, index);
    }
  }

  private void deliverInternal(long term, long index) {
    guard.committed(term);
    lane.deliver(() -> listener.onInternalEntry(term, index));
    leadership.internalEntryHeard(term, index);
  }

  @Override
  public void notifyConfigurationChanged(
      long term, long index, RaftConfigurationProto configuration) {
    alone =
        configuration.getPeersCount() == 1
            && configuration.getOldPeersCount() == 0
            && configuration.getListenersCount() == 0;
    storage()
        .membershipCommitted(
            LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build());
  }

  @Override
  public void notifyLeaderReady() {
    leadership.ready();
  }

  // ---- role and truncation: under Ratis' locks

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
    long term = currentTerm.getAsLong();
    storage().leaderChanged(leader.equals(self.getPeerId()));
    if (leader.equals(self.getPeerId())) {
      leadership.elected(term);
    } else {
      leadership.leaderChanged(leader.toString(), term);
    }
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    leadership.lost();
  }

  /**
   * Called for each truncation, data or not. Ratis documents the argument as the last index that is
   * kept; it is the first one that is removed, and a test holds it to that.
   */
  @Override
  public CompletableFuture<Void> truncate(long index) {
    lane.hand(() -> listener.onTruncated(index));
    truncationsDue.incrementAndGet();
    storage().truncationQueued(index);
    return new Truncation();
  }

  /**
   * Ratis' disk thread asks for it when it has cut the files: nothing else tells when. What it
   * takes for flushed it corrects only after that, and certainly before it flushes again.
   */
  private final class Truncation extends CompletableFuture<Void> {
    Truncation() {
      complete(null);
    }

    @Override
    public Void get() throws InterruptedException, ExecutionException {
      storage().truncationDone();
      truncationsDone++;
      return super.get();
    }
  }

  /**
   * Whether the log on disk still has to be truncated. Until then Ratis takes new entries for
   * flushed where old ones were, and as a leader it would count its own disk for them.
   */
  boolean mustTruncate() {
    return truncationsDue.get() > 0;
  }

  /**
   * The leader lacks what this member needs, or asks a new member as a matter of form. Nothing is
   * installed while the member runs: the answer is "no snapshot", and Ratis asks again.
   */
  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstAvailable) {
    long first = firstAvailable.getIndex();
    if (first > getLastAppliedTermIndex().getIndex() + 1 && first > tooFarBehind) {
      tooFarBehind = first;
      lane.hand(() -> listener.onTooFarBehind(first));
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Nothing of ours to flush: there is no data beside the log. */
  @Override
  public CompletableFuture<Void> flush(long index) {
    truncationsDue.addAndGet(-truncationsDone);
    truncationsDone = 0;
    try {
      beforeFlush.run();
      storage().requireHealthy();
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    } catch (UncheckedIOException e) {
      return CompletableFuture.failedFuture(e.getCause());
    }
    return super.flush(index);
  }

  void beforeFlush(Runnable action) {
    beforeFlush = action;
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    failed(cause);
  }

  @Override
  public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
    closedByItself();
  }

  /** Ratis also closes a group alone, without the notice above, when one of its threads fails. */
  @Override
  public void close() throws IOException {
    closedByItself();
    super.close();
  }

  private void closedByItself() {
    if (!closing) {
      String reason = departure.get();
      failed(
          reason.isEmpty()
              ? new IOException("the consensus library closed the log by itself")
              : new MemberRefusedException(reason));
    }
  }

  private void failed(Throwable cause) {
    if (!closing) {
      lane.hand(() -> listener.onLogFailed(cause));
    }
  }
}
