package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.peer.ClusterNews.Report;
import io.engramdb.txlog.api.ClusterMessages;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Primaries and the network between them, which counts messages, in virtual time. */
@NullMarked
final class SimulatedCluster implements ClusterMessages {
  final List<SimulatedPrimary> shards = new ArrayList<>();
  private final Map<String, SimulatedPrimary> primaries = new HashMap<>();
  private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();

  /** Receivers share a decoded report, so that all of them fit into one heap. */
  private final IdentityHashMap<byte[], Report> decoded = new IdentityHashMap<>();

  long topologyMessages;
  long catalogMessages;
  long bytes;
  int largestBytes;

  @Override
  public void send(String address, byte[] message) {
    boolean topology = message[0] == ClusterNews.TYPE;
    topologyMessages += topology ? 1 : 0;
    catalogMessages += topology ? 0 : 1;
    bytes += message.length;
    largestBytes = Math.max(largestBytes, message.length);
    SimulatedPrimary target = primaries.get(address);
    if (target != null) {
      inFlight.add(
          topology
              ? () -> target.news.received(decoded.computeIfAbsent(message, ReportCodec::decode))
              : () -> target.catalog.receivedFromCluster(message));
    }
  }

  @Override
  public void reach(Set<String> addresses) {}

  @Override
  public void receive(Receiver receiver) {}

  @Override
  public long droppedCount() {
    return 0;
  }

  SimulatedPrimary add(SlotSet slots) {
    SimulatedPrimary added = new SimulatedPrimary(shards.size(), slots, this);
    shards.add(added);
    primaries.put(added.address(), added);
    return added;
  }

  void runUntilAll(Predicate<SimulatedPrimary> condition) {
    deliver();
    for (int ticks = 0; !shards.stream().allMatch(condition); ticks++) {
      assertTrue(ticks < 30, "no convergence within three seconds");
      tick();
    }
  }

  void tick() {
    shards.forEach(SimulatedPrimary::tick);
    deliver();
  }

  private void deliver() {
    do {
      while (!inFlight.isEmpty()) {
        inFlight.poll().run();
      }
      shards.forEach(each -> each.scheduler.runReady());
    } while (!inFlight.isEmpty());
    decoded.clear();
  }
}
