package io.engramdb.node.commands;

import io.engramdb.node.command.BlockingStatus;
import io.engramdb.node.command.ClientTotals;
import io.engramdb.node.command.MembershipPort;
import io.engramdb.node.command.PeerPosition;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SnapshotStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A shard whose state a test sets by hand. */
final class FakeShard implements ShardStatus, ShardControl, MembershipPort {

  static final ShardMember A =
      new ShardMember("n1", "a".repeat(40), "z1", ShardMember.Role.DATA, "10.0.0.1", 7001);
  static final ShardMember B =
      new ShardMember("n2", "b".repeat(40), "z2", ShardMember.Role.DATA, "10.0.0.2", 7002);
  static final ShardMember V =
      new ShardMember("v3", "c".repeat(40), "z3", ShardMember.Role.LOG_VOTER, "10.0.0.3", 0);
  static final ShardMember S =
      new ShardMember("s", "d".repeat(40), "z3", ShardMember.Role.SNAPSHOTTER, "10.0.0.4", 7004);

  ShardMember self = A;
  @Nullable ShardMember primary = A;
  boolean loading;
  Failover failover = Failover.NONE;
  int copies;
  long turnNanos;
  boolean onDisk;
  boolean shuttingDown;
  SnapshotStatus snapshots = SnapshotStatus.NONE;
  List<PeerPosition> peers =
      List.of(new PeerPosition(B, 90, 9_000, true), new PeerPosition(V, 99, 9_500, true));
  List<ShardMember> newcomers = List.of();
  CompletableFuture<Boolean> change = new CompletableFuture<>();
  final List<String> calls = new ArrayList<>();

  @Override
  public long turnNanos() {
    return turnNanos;
  }

  @Override
  public ShardMember self() {
    return self;
  }

  @Override
  public List<ShardMember> members() {
    return List.of(A, B, V);
  }

  @Override
  public List<ShardMember> newcomers() {
    return newcomers;
  }

  @Override
  public MembershipPort membership() {
    return this;
  }

  @Override
  public List<String> directives() {
    return List.of();
  }

  @Override
  public CompletableFuture<Boolean> add(String name) {
    calls.add("add " + name);
    return change;
  }

  @Override
  public CompletableFuture<Boolean> remove(String name) {
    calls.add("remove " + name);
    return change;
  }

  @Override
  public CompletableFuture<Boolean> removeShard(String name) {
    calls.add("removeShard " + name);
    return change;
  }

  @Override
  public CompletableFuture<Boolean> replace(String lost, String successor) {
    calls.add("replace " + lost + " " + successor);
    return change;
  }

  @Override
  public @Nullable ShardMember primary() {
    return primary;
  }

  @Override
  public boolean isPrimary() {
    return self.equals(primary);
  }

  @Override
  public String stateName() {
    return isPrimary() ? "leading" : "following";
  }

  @Override
  public boolean loading() {
    return loading;
  }

  @Override
  public long term() {
    return 4;
  }

  @Override
  public long epoch() {
    return 3;
  }

  @Override
  public long commitIndex() {
    return 99;
  }

  @Override
  public long appliedIndex() {
    return 98;
  }

  @Override
  public long lastIndex() {
    return 100;
  }

  @Override
  public long firstIndex() {
    return 1;
  }

  @Override
  public long recordSequence() {
    return 55;
  }

  @Override
  public int recordsInFlight() {
    return 1;
  }

  @Override
  public long bytesInFlight() {
    return 512;
  }

  @Override
  public int waitingClients() {
    return 3;
  }

  @Override
  public BlockingStatus blocking() {
    return new BlockingStatus(0, 0, 0);
  }

  @Override
  public ClientTotals clientTotals() {
    return new ClientTotals(0, 0, 0);
  }

  @Override
  public int parkedReplies() {
    return 2;
  }

  @Override
  public long leaseRemainingMs() {
    return 200;
  }

  @Override
  public long primaryContactMs() {
    return isPrimary() ? 0 : 8_000;
  }

  @Override
  public List<PeerPosition> peers() {
    return isPrimary() ? peers : List.of();
  }

  @Override
  public long logSizeBytes() {
    return 4096;
  }

  @Override
  public boolean logDiskLow() {
    return false;
  }

  @Override
  public Failover failover() {
    return failover;
  }

  @Override
  public int copiesElsewhere(long epoch, long sequence) {
    calls.add("copies " + epoch + ' ' + sequence);
    return copies;
  }

  @Override
  public boolean onOwnDisk(long epoch, long sequence) {
    return onDisk;
  }

  @Override
  public void startFailover(@Nullable ShardMember target, long timeoutMs, boolean force) {
    calls.add(
        "failover " + (target == null ? "any" : target.name()) + ' ' + timeoutMs + ' ' + force);
  }

  @Override
  public boolean abortFailover() {
    return failover != Failover.NONE;
  }

  @Override
  public SnapshotStatus snapshots() {
    return snapshots;
  }

  @Override
  public @Nullable String startSnapshot() {
    calls.add("snapshot");
    return null;
  }

  @Override
  public @Nullable String startNextSnapshot() {
    calls.add("next snapshot");
    return null;
  }

  @Override
  public void startShutdown(ShutdownMode mode) {
    calls.add("shutdown " + mode);
    shuttingDown = true;
  }

  @Override
  public boolean abortShutdown() {
    boolean aborted = shuttingDown;
    shuttingDown = false;
    return aborted;
  }

  @Override
  public boolean shuttingDown() {
    return shuttingDown;
  }
}
