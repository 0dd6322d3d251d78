package io.engramdb.node.peer;

import io.engramdb.node.sim.ManualScheduler;
import io.engramdb.txlog.api.MemberMessages;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.NullMarked;

/** One node's end of a lane, with its router. A test carries the frames to other nodes. */
@NullMarked
final class TestLane implements MemberMessages {
  final String name;
  final ManualScheduler scheduler;
  final MessageRouter router;
  final Deque<byte[]> sent = new ArrayDeque<>();
  String lastReceiver = "";
  int freeBytes = Integer.MAX_VALUE;

  /** Received frames that count against the lane's backpressure. */
  int unreleased;

  TestLane(String name, long clockMs, LaneFormat format) {
    this.name = name;
    scheduler = new ManualScheduler(clockMs);
    router = MessageRouter.attach(this, format, scheduler);
  }

  /** Passes a frame to the router, without running the shard thread. */
  void accept(String from, byte[] frame) {
    unreleased++;
    router.received(from, frame, () -> unreleased--);
  }

  /** Passes all sent frames to another node, and runs its shard thread. */
  void deliverTo(TestLane other) {
    while (!sent.isEmpty()) {
      other.accept(name, sent.remove());
    }
    other.scheduler.runReady();
  }

  @Override
  public void receive(Receiver receiver) {}

  @Override
  public void send(String member, byte[] message) {
    lastReceiver = member;
    sent.add(message);
  }

  @Override
  public boolean offer(String member, byte[] message) {
    return message.length <= freeBytes && MemberMessages.super.offer(member, message);
  }

  @Override
  public long droppedCount() {
    return 0;
  }
}
