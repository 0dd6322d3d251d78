package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.PeerPosition;
import io.engramdb.node.command.ShardMember;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** ENGRAM: what an operator sees of the members, and how one is replaced. */
class MemberCommandsTest {
  private static final ShardMember D =
      new ShardMember("n4", "e".repeat(40), "z2", ShardMember.Role.DATA, "10.0.0.5", 7005);

  private final ServerHarness harness = new ServerHarness(false);

  @Test
  void membersTellsWhoIsSilentAndWhoAsksToJoin() {
    harness.shard.peers = List.of(new PeerPosition(FakeShard.B, 90, 9_000, false));
    harness.shard.newcomers = List.of(D);
    String reply = harness.run("ENGRAM", "MEMBERS");
    assertTrue(reply.contains("n1") && reply.contains("primary"), reply);
    assertTrue(reply.contains("10.0.0.2:7002") && reply.contains("silent"), reply);
    assertTrue(reply.contains("n4") && reply.contains("joining"), reply);
  }

  @Test
  void replaceAnswersWhenTheMembersAreChanged() {
    harness.run("ENGRAM", "REPLACE", "n2", "n4");
    assertEquals(List.of("replace n2 n4"), harness.shard.calls);
    assertTrue(harness.deferred != null, "it waits");
    harness.shard.change.complete(null);
    assertEquals("+OK", harness.run("ENGRAM", "REPLACE", "n2", "n4"));
    harness.shard.change = CompletableFuture.failedFuture(new IOException("there is no member x"));
    assertEquals("-ERR there is no member x", harness.run("ENGRAM", "REPLACE", "x", "n4"));
  }

  @Test
  void onlyThePrimaryReplaces() {
    harness.shard.self = FakeShard.B;
    assertEquals(
        "-ERR only the primary can do that: 10.0.0.1:7001",
        harness.run("ENGRAM", "REPLACE", "n2", "n4"));
  }
}
