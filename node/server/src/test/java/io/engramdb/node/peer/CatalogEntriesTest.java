package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.resp.Resp2ReplyWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A feature's catalog entries across shards. */
@NullMarked
class CatalogEntriesTest {
  private static final CatalogKind KIND = new CatalogKind("index", true);
  private static final String OK = "+OK\r\n";

  private final SimulatedCluster cluster = new SimulatedCluster();

  @Test
  void concurrentEditsAllHoldAndReachANewShard() {
    List<SimulatedPrimary> shards =
        List.of(cluster.add(SlotSet.share(0, 2)), cluster.add(SlotSet.share(1, 2)));
    awaitCatalog();
    List<CompletableFuture<String>> replies = new ArrayList<>();
    for (SimulatedPrimary shard : shards) {
      replies.add(edit(shard, "i", current -> current + "x"));
      replies.add(edit(shard, "once", CatalogEntriesTest::create));
    }
    cluster.runUntilAll(_ -> replies.stream().allMatch(CompletableFuture::isDone));
    assertEquals(
        List.of(OK, OK, OK, "-ERR it exists\r\n"),
        replies.stream().map(CompletableFuture::join).sorted().toList());
    shards.forEach(shard -> assertEquals("xx", table(shard).get(KIND, "i")));

    assertEquals(OK, await(edit(shards.getLast(), "once", _ -> "")));
    List<String> notices = new ArrayList<>();
    table(cluster.add(SlotSet.NONE)).listen(KIND, (name, value) -> notices.add(name + "=" + value));
    awaitCatalog();
    assertEquals(List.of("i=xx"), notices);
  }

  @Test
  void aListenerFollowsProposalsThroughTheirCommitOrLoss() {
    CatalogTable table = table(cluster.add(SlotSet.ALL));
    List<String> notices = new ArrayList<>();
    table.listenToNewest(KIND, (name, value) -> notices.add(name + "=" + value));
    CatalogRow first = CatalogRow.unordered(KIND.name(), "i", "a");
    table.propose(first);
    table.propose(CatalogRow.unordered(KIND.name(), "i", "b"));
    table.propose(CatalogRow.unordered(KIND.name(), "j", "c"));
    table.apply(first.encode());
    assertEquals(List.of("i=a", "i=b", "j=c"), notices);
    notices.clear();
    table.loadRows(table.saveRows());
    assertEquals(List.of("i=a", "j="), notices);
  }

  @Test
  void theHomeShardOrdersRestoredEntries() {
    for (int i = 0; i < 2; i++) {
      CatalogTable table = table(cluster.add(SlotSet.share(i, 2)));
      table.loadRows(List.of(CatalogRow.unordered(KIND.name(), "i", "restored").encode()));
    }
    awaitCatalog();
    SimulatedPrimary added = cluster.add(SlotSet.NONE);
    cluster.runUntilAll(shard -> table(shard).get(KIND, "i").equals("restored"));

    assertEquals(OK, await(edit(added, "i", current -> current + "!")));
    cluster.shards.forEach(shard -> assertEquals("restored!", table(shard).get(KIND, "i")));
  }

  @Test
  void tombstonesAreDroppedAndAnOversizedEntryIsRefused() {
    SimulatedPrimary home = cluster.add(SlotSet.ALL);
    awaitCatalog();
    assertTrue(await(edit(home, "i", _ -> "x".repeat(1 << 20))).contains("may not exceed"));
    for (int i = 0; i < 200; i++) {
      assertEquals(OK, await(edit(home, "deleted" + i, _ -> "")));
    }
    // The head, the shard, and 65 recent tombstones.
    assertEquals(67, table(home).saveRows().size());
  }

  private static String create(String current) {
    if (!current.isEmpty()) {
      throw CommandError.err("it exists");
    }
    return "created";
  }

  private void awaitCatalog() {
    cluster.runUntilAll(shard -> shard.catalog.state().version() > 0 && isUpgraded(shard));
  }

  private static boolean isUpgraded(SimulatedPrimary shard) {
    return shard.keyspaces().features().current() == FeatureVersion.LATEST;
  }

  private static CatalogTable table(SimulatedPrimary shard) {
    return shard.keyspaces().catalog();
  }

  private String await(CompletableFuture<String> reply) {
    cluster.runUntilAll(_ -> reply.isDone());
    return reply.join();
  }

  private static CompletableFuture<String> edit(
      SimulatedPrimary shard, String name, UnaryOperator<String> edit) {
    CompletableFuture<String> reply = new CompletableFuture<>();
    shard.catalog.submit(
        new ClientState(1, "", "", 0),
        List.of(new CatalogChange.EditEntries("acl|setuser", KIND, name, edit)),
        replies -> {
          ReplyBuffer out = new ReplyBuffer();
          Resp2ReplyWriter writer = new Resp2ReplyWriter();
          writer.target(out);
          replies.getFirst().writeTo(writer);
          reply.complete(
              new String(
                  out.array(), out.start(), out.end() - out.start(), StandardCharsets.UTF_8));
        });
    return reply;
  }
}
