package io.engramdb.node.admin;

import com.google.protobuf.ByteString;
import io.engramdb.node.admin.v1.AddMemberRequest;
import io.engramdb.node.admin.v1.AdminEndpoint;
import io.engramdb.node.admin.v1.AdminGrpc;
import io.engramdb.node.admin.v1.CreateSnapshotRequest;
import io.engramdb.node.admin.v1.FailoverRequest;
import io.engramdb.node.admin.v1.GetSlotSizesRequest;
import io.engramdb.node.admin.v1.GetStatusRequest;
import io.engramdb.node.admin.v1.ImportSlotsRequest;
import io.engramdb.node.admin.v1.ListTransactionsRequest;
import io.engramdb.node.admin.v1.LocateVoterRequest;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.OperationResult;
import io.engramdb.node.admin.v1.PauseTransactionsRequest;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.RecordBackupRequest;
import io.engramdb.node.admin.v1.RecordOperationRequest;
import io.engramdb.node.admin.v1.RemoveMemberRequest;
import io.engramdb.node.admin.v1.RemoveShardRequest;
import io.engramdb.node.admin.v1.ReplaceMemberRequest;
import io.engramdb.node.admin.v1.SettleTransactionsRequest;
import io.engramdb.node.admin.v1.SlotSizes;
import io.engramdb.node.admin.v1.SnapshotChunk;
import io.engramdb.node.admin.v1.TransactionList;
import io.engramdb.node.admin.v1.WarmUpRequest;
import io.engramdb.node.admin.v1.WarmUpResult;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authorizes gRPC calls and maps them to the member's operations. */
final class AdminService extends AdminGrpc.AdminImplBase {

  private static final Logger LOG = LoggerFactory.getLogger(AdminService.class);
  private static final int CHUNK_BYTES = 256 << 10;
  private static final int MAX_SNAPSHOT_STREAMS = 4;
  private static final Duration BACKPRESSURE_POLL = Duration.ofMillis(1);

  private final Supplier<AdminBackend> backend;
  private final Semaphore snapshotStreams = new Semaphore(MAX_SNAPSHOT_STREAMS);

  AdminService(Supplier<AdminBackend> backend) {
    this.backend = backend;
  }

  @Override
  public void getStatus(GetStatusRequest request, StreamObserver<MemberStatus> reply) {
    respond(reply, () -> reply.onNext(authorized(Permission.STATUS).status()));
  }

  @Override
  public void locateVoter(LocateVoterRequest request, StreamObserver<AdminEndpoint> reply) {
    respond(reply, () -> reply.onNext(shard(Permission.STATUS).locateVoter(request.getName())));
  }

  @Override
  public void warmUp(WarmUpRequest request, StreamObserver<WarmUpResult> reply) {
    respond(
        reply,
        () -> {
          boolean pending = shard(Permission.FAILOVER).members().warmUp();
          reply.onNext(WarmUpResult.newBuilder().setPending(pending).build());
        });
  }

  @Override
  public void failover(FailoverRequest request, StreamObserver<OperationResult> reply) {
    change(reply, () -> shard(Permission.FAILOVER).members().failover(request.getTarget()));
  }

  @Override
  public void replaceMember(ReplaceMemberRequest request, StreamObserver<OperationResult> reply) {
    change(
        reply,
        () ->
            shard(Permission.REPLACE)
                .members()
                .replace(request.getLost(), request.getSuccessor(), request.getForce()));
  }

  @Override
  public void addMember(AddMemberRequest request, StreamObserver<OperationResult> reply) {
    change(reply, () -> shard(Permission.ADD_MEMBER).members().add(request.getName()));
  }

  @Override
  public void removeMember(RemoveMemberRequest request, StreamObserver<OperationResult> reply) {
    change(reply, () -> shard(Permission.REMOVE_MEMBER).members().remove(request.getName()));
  }

  @Override
  public void removeShard(RemoveShardRequest request, StreamObserver<OperationResult> reply) {
    change(reply, () -> shard(Permission.REMOVE_SHARD).members().removeShard(request.getShardId()));
  }

  @Override
  public void recordOperation(
      RecordOperationRequest request, StreamObserver<OperationResult> reply) {
    change(
        reply,
        () -> shard(Permission.MOVE_SLOTS).members().recordOperation(request.getDescription()));
  }

  @Override
  public void getSlotSizes(GetSlotSizesRequest request, StreamObserver<SlotSizes> reply) {
    respond(reply, () -> reply.onNext(shard(Permission.MOVE_SLOTS).slots().sizes()));
  }

  @Override
  public void importSlots(ImportSlotsRequest request, StreamObserver<OperationResult> reply) {
    change(reply, () -> shard(Permission.MOVE_SLOTS).slots().importSlots(request.getSlots()));
  }

  @Override
  public void listTransactions(
      ListTransactionsRequest request, StreamObserver<TransactionList> reply) {
    respond(
        reply,
        () -> reply.onNext(shard(Permission.LIST_TRANSACTIONS).transactions().list(request)));
  }

  @Override
  public void settleTransactions(
      SettleTransactionsRequest request, StreamObserver<OperationResult> reply) {
    change(reply, () -> shard(Permission.SETTLE_TRANSACTIONS).transactions().settle(request));
  }

  @Override
  public void recordBackup(RecordBackupRequest request, StreamObserver<OperationResult> reply) {
    change(
        reply,
        () -> shard(Permission.RECORD_BACKUP).snapshots().recordBackup(request.getTakenUnixMs()));
  }

  @Override
  public void pauseTransactions(
      PauseTransactionsRequest request, StreamObserver<OperationResult> reply) {
    long durationMs = Integer.toUnsignedLong(request.getDurationMs());
    change(reply, () -> shard(Permission.SNAPSHOT).snapshots().pauseTransactions(durationMs));
  }

  @Override
  public void createSnapshot(CreateSnapshotRequest request, StreamObserver<SnapshotChunk> reply) {
    respond(
        reply,
        () -> {
          try (SnapshotOperations.OpenSnapshot snapshot =
              shard(Permission.SNAPSHOT).snapshots().create(request.getMinIndex())) {
            // The caller may have lost the permission while the snapshot was written.
            authorized(Permission.SNAPSHOT);
            stream(snapshot, (ServerCallStreamObserver<SnapshotChunk>) reply);
          } catch (IOException e) {
            throw new AdminException(Reason.OPERATION_FAILED, "cannot read the snapshot", e);
          }
        });
  }

  private void stream(
      SnapshotOperations.OpenSnapshot snapshot, ServerCallStreamObserver<SnapshotChunk> reply)
      throws IOException {
    if (!snapshotStreams.tryAcquire()) {
      throw new AdminException(Reason.BUSY, "too many snapshots are being downloaded");
    }
    try {
      reply.onNext(
          SnapshotChunk.newBuilder()
              .setManifest(ByteString.copyFrom(snapshot.manifest().encode()))
              .setTakenUnixMs(snapshot.takenMs())
              .build());
      byte[] buffer = new byte[CHUNK_BYTES];
      int length;
      while ((length = snapshot.content().read(buffer)) >= 0) {
        while (!reply.isReady()) {
          ShardInvoker.checkCancelled();
          LockSupport.parkNanos(BACKPRESSURE_POLL.toNanos());
        }
        reply.onNext(
            SnapshotChunk.newBuilder().setData(ByteString.copyFrom(buffer, 0, length)).build());
      }
    } finally {
      snapshotStreams.release();
    }
  }

  private AdminBackend authorized(Permission permission) {
    AdminBackend member = backend.get();
    currentCall().authorize(member, permission);
    return member;
  }

  private static AuditedCall currentCall() {
    return Objects.requireNonNull(CallerInterceptor.CALL.get());
  }

  private ShardAdmin shard(Permission permission) {
    if (authorized(permission) instanceof ShardAdmin shard) {
      return shard;
    }
    throw new AdminException(Reason.FAILED_PRECONDITION, "a log voter only reports its status");
  }

  private static void change(StreamObserver<OperationResult> reply, BooleanSupplier operation) {
    respond(
        reply,
        () ->
            reply.onNext(
                OperationResult.newBuilder().setChanged(operation.getAsBoolean()).build()));
  }

  private static void respond(StreamObserver<?> reply, Runnable handler) {
    try {
      handler.run();
      currentCall().succeeded();
      reply.onCompleted();
    } catch (AdminException e) {
      currentCall().failed(e.reason());
      reply.onError(GrpcErrors.encode(e));
    } catch (RuntimeException e) {
      LOG.error("An admin call failed", e);
      currentCall().failed(Reason.REASON_UNSPECIFIED);
      reply.onError(
          GrpcErrors.encode(new AdminException(Reason.REASON_UNSPECIFIED, "internal error", e)));
    }
  }
}
