package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.ClientState;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the messages between shards of three data nodes, in virtual time. Replicas send nothing to
 * other shards, so messages to them are counted and dropped.
 */
@NullMarked
class TopologyScaleTest {
  private final SimulatedCluster network = new SimulatedCluster();
  private final List<SimulatedPrimary> shards = network.shards;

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
      network.add(i == count - 1 ? SlotSet.NONE : SlotSet.share(i, count - 1));
    }
    SimulatedPrimary home = shards.getFirst();
    SimulatedPrimary other = shards.get(1);
    network.runUntilAll(
        each -> each.otherShards().size() == count - 1 && each.catalog.state().version() > 0);
    network.tick();
    report("start", 10L * count * count);

    for (int i = 0; i < 240; i++) {
      network.tick();
      assertTrue(other.isComplete(), "a shard is taken for silent");
    }
    report("24 idle seconds", 24L * 135 * count);

    other.failOver();
    network.runUntilAll(
        each ->
            each.equals(other)
                || each.otherShards().stream().anyMatch(shard -> shard.epoch() == 2));
    network.tick();
    report("failover", 20L * count);

    CompletableFuture<List<CatalogPort.Reply>> answer = new CompletableFuture<>();
    other.catalog.submit(
        new ClientState(1, "", "", 0),
        List.of(new CatalogChange.SetUser("app", List.of("on"))),
        answer::complete);
    network.runUntilAll(_ -> answer.isDone());
    shards.forEach(each -> assertNotNull(each.users.find("app")));
    report("ACL change", 20L * count);

    CompletableFuture<Boolean> removal = home.catalog.removeShard(shards.getLast().shardId());
    network.runUntilAll(_ -> removal.isDone());
    assertTrue(removal.join());
    shards
        .subList(0, count - 1)
        .forEach(each -> assertEquals(count - 2, each.otherShards().size()));
    report("shard removal", 20L * count);
    assertTrue(network.largestBytes < 1 << 20, "a receiver may drop a message above 1 MiB");
  }

  private void report(String phase, long maxMessages) {
    String line =
        String.format(
            Locale.ROOT,
            "%d shards, %s: %d topology and %d catalog messages, %d bytes, largest so far %d",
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
