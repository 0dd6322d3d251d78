package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.ClusterMessages;
import io.engramdb.txlog.wire.Lane;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Messages to members of other shards, over {@link Lane#CLUSTER}. */
final class ClusterLane implements ClusterMessages, AutoCloseable {
  private final MessageLanes lanes;
  private Set<String> reached = Set.of();

  /** Null before the start. */
  private @Nullable MemberEndpoint endpoint;

  ClusterLane(String self) {
    lanes = new MessageLanes(Lane.CLUSTER, "log-cluster-" + self);
  }

  /** What hears of connections, and on which thread. */
  MessageLanes lanes() {
    return lanes;
  }

  /** From now on it is known who this member is. */
  synchronized void open(MemberEndpoint self) {
    endpoint = self;
    reached.forEach(address -> lanes.add(address, address, self));
  }

  @Override
  public synchronized void reach(Set<String> addresses) {
    Set<String> before = reached;
    reached = Set.copyOf(addresses);
    before.stream().filter(address -> !reached.contains(address)).forEach(lanes::remove);
    MemberEndpoint self = endpoint;
    if (self != null) {
      reached.forEach(address -> lanes.add(address, address, self));
    }
  }

  @Override
  public void receive(Receiver receiver) {
    lanes.receive(receiver);
  }

  @Override
  public void send(String address, byte[] message) {
    lanes.send(address, message);
  }

  @Override
  public boolean offer(String address, byte[] message) {
    return lanes.offer(address, message);
  }

  @Override
  public void limitMemory(long queueBytes, LongSupplier largestBytes) {
    lanes.limitMemory(queueBytes, largestBytes);
  }

  @Override
  public long heldBytes() {
    return lanes.heldBytes();
  }

  @Override
  public long droppedCount() {
    return lanes.droppedCount();
  }

  @Override
  public void close() {
    lanes.close();
  }
}
