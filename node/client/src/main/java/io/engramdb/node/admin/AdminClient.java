package io.engramdb.node.admin;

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
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberStatus;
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
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.objects.sealed.SealKey;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A connection to one member's admin API. Thread-safe; fails with {@link AdminException}. */
@NullMarked
public final class AdminClient implements AutoCloseable {

  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);

  private final ManagedChannel channel;
  private final AdminCredentials credentials;
  private final String address;

  private AdminClient(ManagedChannel channel, AdminCredentials credentials, String address) {
    this.channel = channel;
    this.credentials = credentials;
    this.address = address;
  }

  /** Connects to a member, given its client port or its admin port. */
  public static AdminClient connect(String host, int port, AdminCredentials credentials) {
    return open(host, AdminLocator.locate(host, port, credentials), credentials);
  }

  /** Connects to a log voter in the shard of this client's member. */
  public AdminClient connectVoter(MemberInfo voter) {
    LocateVoterRequest request = LocateVoterRequest.newBuilder().setName(voter.getName()).build();
    return open(
        voter.getHost(), call(QUERY_TIMEOUT, stub -> stub.locateVoter(request)), credentials);
  }

  private static AdminClient open(
      String memberHost, AdminEndpoint endpoint, AdminCredentials credentials) {
    String authority = NetUtil.toSocketAddressString(memberHost, endpoint.getPort());
    try {
      if (credentials.tls() && !endpoint.getTls()) {
        throw new IOException("it does not use TLS");
      }
      NettyChannelBuilder builder =
          NettyChannelBuilder.forAddress(resolve(memberHost, endpoint))
              .overrideAuthority(authority)
              .keepAliveTime(10, TimeUnit.SECONDS)
              .intercept(MetadataUtils.newAttachHeadersInterceptor(credentials.headers()));
      if (endpoint.getTls()) {
        builder.sslContext(credentials.tlsContext());
      } else {
        builder.usePlaintext();
      }
      return new AdminClient(builder.build(), credentials, authority);
    } catch (IOException | IllegalArgumentException e) {
      throw new AdminException(Reason.NO_ADMIN_API, "cannot reach the admin port " + authority, e);
    }
  }

  /** Returns an address that accepts connections, which tells a blocked port from a dead member. */
  private static SocketAddress resolve(String memberHost, AdminEndpoint endpoint)
      throws IOException {
    String host = endpoint.getHost().isEmpty() ? memberHost : endpoint.getHost();
    if (InetAddress.getAllByName(host)[0].isLoopbackAddress()) {
      InetAddress member = InetAddress.getAllByName(memberHost)[0];
      if (!member.isLoopbackAddress()
          && !member.isAnyLocalAddress()
          && NetworkInterface.getByInetAddress(member) == null) {
        throw new IOException("it listens on loopback only; set a password, TLS or admin-bind");
      }
    }
    try (Socket probe = AdminLocator.connect(host, endpoint.getPort())) {
      // Without the name, because gRPC rejects some that DNS accepts, such as "node_1".
      return new InetSocketAddress(
          InetAddress.getByAddress(probe.getInetAddress().getAddress()), endpoint.getPort());
    }
  }

  public MemberStatus status() {
    return call(QUERY_TIMEOUT, stub -> stub.getStatus(GetStatusRequest.getDefaultInstance()));
  }

  /** Asks a replica to warm up, and returns whether a failover to it should still wait. */
  public boolean warmUp() {
    return call(QUERY_TIMEOUT, stub -> stub.warmUp(WarmUpRequest.getDefaultInstance()))
        .getPending();
  }

  public boolean failover(String target, Duration timeout) {
    FailoverRequest request = FailoverRequest.newBuilder().setTarget(target).build();
    return call(timeout, stub -> stub.failover(request)).getChanged();
  }

  public boolean importSlots(String slots, Duration timeout) {
    ImportSlotsRequest request = ImportSlotsRequest.newBuilder().setSlots(slots).build();
    return call(timeout, stub -> stub.importSlots(request)).getChanged();
  }

  public boolean replaceMember(String lost, String successor, boolean force, Duration timeout) {
    ReplaceMemberRequest request =
        ReplaceMemberRequest.newBuilder()
            .setLost(lost)
            .setSuccessor(successor)
            .setForce(force)
            .build();
    return call(timeout, stub -> stub.replaceMember(request)).getChanged();
  }

  public boolean addMember(String name, Duration timeout) {
    AddMemberRequest request = AddMemberRequest.newBuilder().setName(name).build();
    return call(timeout, stub -> stub.addMember(request)).getChanged();
  }

  public boolean removeMember(String name, Duration timeout) {
    RemoveMemberRequest request = RemoveMemberRequest.newBuilder().setName(name).build();
    return call(timeout, stub -> stub.removeMember(request)).getChanged();
  }

  public boolean removeShard(String shardId, Duration timeout) {
    RemoveShardRequest request = RemoveShardRequest.newBuilder().setShardId(shardId).build();
    return call(timeout, stub -> stub.removeShard(request)).getChanged();
  }

  public boolean recordOperation(String description, Duration timeout) {
    RecordOperationRequest request =
        RecordOperationRequest.newBuilder().setDescription(description).build();
    return call(timeout, stub -> stub.recordOperation(request)).getChanged();
  }

  /** Returns the memory that each slot uses on the member, indexed by slot. */
  public long[] slotBytes(Duration timeout) {
    SlotSizes sizes =
        call(timeout, stub -> stub.getSlotSizes(GetSlotSizesRequest.getDefaultInstance()));
    return sizes.getBytesList().stream().mapToLong(Long::longValue).toArray();
  }

  public TransactionList listTransactions(Collection<String> shardIds) {
    ListTransactionsRequest request =
        ListTransactionsRequest.newBuilder().addAllShardIds(shardIds).build();
    return call(QUERY_TIMEOUT, stub -> stub.listTransactions(request));
  }

  public boolean settleTransactions(SettleTransactionsRequest request) {
    return call(QUERY_TIMEOUT, stub -> stub.settleTransactions(request)).getChanged();
  }

  public boolean recordBackup(long takenMs) {
    RecordBackupRequest request = RecordBackupRequest.newBuilder().setTakenUnixMs(takenMs).build();
    return call(QUERY_TIMEOUT, stub -> stub.recordBackup(request)).getChanged();
  }

  public void pauseTransactions(Duration duration) {
    PauseTransactionsRequest request =
        PauseTransactionsRequest.newBuilder()
            .setDurationMs(Math.toIntExact(duration.toMillis()))
            .build();
    call(QUERY_TIMEOUT, stub -> stub.pauseTransactions(request));
  }

  /** Downloads a new snapshot into a file. Returns the first chunk, which has the manifest. */
  public SnapshotChunk createSnapshot(long minIndex, Path file, Duration timeout)
      throws IOException {
    return createSnapshot(minIndex, file, null, timeout);
  }

  /** The same into a file that is encrypted, if there is a key. */
  public SnapshotChunk createSnapshot(
      long minIndex, Path file, @Nullable SealKey key, Duration timeout) throws IOException {
    CreateSnapshotRequest request =
        CreateSnapshotRequest.newBuilder().setMinIndex(minIndex).build();
    // Closing the context cancels the stream if the file cannot be written.
    try (Context.CancellableContext context = Context.current().withCancellation();
        OutputStream out = FileCipher.encrypt(Files.newOutputStream(file), key)) {
      Context previous = context.attach();
      try {
        Iterator<SnapshotChunk> chunks = call(timeout, stub -> stub.createSnapshot(request));
        SnapshotChunk header = chunks.next();
        header.getData().writeTo(out);
        while (chunks.hasNext()) {
          chunks.next().getData().writeTo(out);
        }
        return header;
      } finally {
        context.detach(previous);
      }
    } catch (StatusRuntimeException e) {
      throw GrpcErrors.decode(e, address);
    }
  }

  private <T> T call(Duration timeout, Function<AdminGrpc.AdminBlockingStub, T> method) {
    try {
      return method.apply(AdminGrpc.newBlockingStub(channel).withDeadlineAfter(timeout));
    } catch (StatusRuntimeException e) {
      throw GrpcErrors.decode(e, address);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
