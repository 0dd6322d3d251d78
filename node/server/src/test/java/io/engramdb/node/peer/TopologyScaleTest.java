package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.peer.ClusterNews.Report;
import io.engramdb.txlog.api.ClusterMessages;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the messages between shards of three data nodes, in virtual time. Replicas send nothing to
 * other shards, so messages to them are counted and dropped.
 */
@NullMarked
class TopologyScaleTest {
  private final List<SimulatedPrimary> shards = new ArrayList<>();
  private final Network network = new Network();

  private static final class Network implements ClusterMessages {
    final Map<String, SimulatedPrimary> primaries = new HashMap<>();
    final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();

    /** Receivers share a decoded report, so that all of them fit into one heap. */
    final IdentityHashMap<byte[], Report> decoded = new IdentityHashMap<>();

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
  }

  @Test
  void sixtyShards() {
    simulate(60);
  }

  @Test
  @Tag("long")
  void fiveHundredShards() {
    simulate(500);
  }

  private void simulate(int count) {
    for (int i = 0; i < count; i++) {
      shards.add(
          new SimulatedPrimary(
              i, i == count - 1 ? SlotSet.NONE : SlotSet.share(i, count - 1), network));
      network.primaries.put(shards.getLast().address(), shards.getLast());
    }
    SimulatedPrimary home = shards.getFirst();
    SimulatedPrimary other = shards.get(1);
    runUntilAll(
        each -> each.otherShards().size() == count - 1 && each.catalog.state().version() > 0);
    tick();
    report("start", 10L * count * count);

    for (int i = 0; i < 240; i++) {
      tick();
      assertTrue(other.isComplete(), "a shard is taken for silent");
    }
    report("24 idle seconds", 24L * 135 * count);

    other.failOver();
    runUntilAll(
        each ->
            each.equals(other)
                || each.otherShards().stream().anyMatch(shard -> shard.epoch() == 2));
    tick();
    report("failover", 20L * count);

    CompletableFuture<List<CatalogPort.Reply>> answer = new CompletableFuture<>();
    other.catalog.submit(
        new ClientState(1, "", "", 0),
        List.of(new CatalogChange.SetUser("app", List.of("on"))),
        answer::complete);
    runUntilAll(_ -> answer.isDone());
    shards.forEach(each -> assertNotNull(each.users.find("app")));
    report("ACL change", 20L * count);

    CompletableFuture<Boolean> removal = home.catalog.removeShard(shards.getLast().shardId());
    runUntilAll(_ -> removal.isDone());
    assertTrue(removal.join());
    shards
        .subList(0, count - 1)
        .forEach(each -> assertEquals(count - 2, each.otherShards().size()));
    report("shard removal", 20L * count);
    assertTrue(network.largestBytes < 1 << 20, "a receiver may drop a message above 1 MiB");
  }

  private void runUntilAll(Predicate<SimulatedPrimary> condition) {
    deliver();
    for (int ticks = 0; !shards.stream().allMatch(condition); ticks++) {
      assertTrue(ticks < 30, "no convergence within three seconds");
      tick();
    }
  }

  private void tick() {
    shards.forEach(SimulatedPrimary::tick);
    deliver();
  }

  private void deliver() {
    do {
      while (!network.inFlight.isEmpty()) {
        network.inFlight.poll().run();
      }
      shards.forEach(each -> each.scheduler.runReady());
    } while (!network.inFlight.isEmpty());
    network.decoded.clear();
  }

  private void report(String phase, long maxMessages) {
    String line =
        "%d shards, %s: %d topology and %d catalog messages, %d bytes, largest so far %d"
            .formatted(
                shards.size(),
                phase,
                network.topologyMessages,
                network.catalogMessages,
                network.bytes,
                network.largestBytes);
    System.out.println(line);
    assertTrue(network.topologyMessages + network.catalogMessages <= maxMessages, line);
    network.topologyMessages = 0;
    network.catalogMessages = 0;
    network.bytes = 0;
  }
}
