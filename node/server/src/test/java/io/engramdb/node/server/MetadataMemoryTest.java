package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Excerpt;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What clients leave on a node besides keys is either charged to the budget or bounded. */
@Timeout(120)
@Tag("cluster")
class MetadataMemoryTest {
  @TempDir private Path directory;

  @Test
  void usersAndScriptsAreChargedUntilTheyAreRemoved() throws Exception {
    try (LoneNode node = new LoneNode(directory)) {
      assertCharged(node, "ACL SETUSER u ~" + "k".repeat(10_000), 30_000, "ACL DELUSER u");
      assertCharged(node, "SCRIPT LOAD return", 300, "SCRIPT FLUSH");
      String code = "#!lua name=l\\nredis.register_function('f', function() end)";
      assertCharged(node, "FUNCTION LOAD REPLACE \"" + code + "\"", 300, "FUNCTION DELETE l");
    }
  }

  private static void assertCharged(LoneNode node, String add, long bytes, String remove)
      throws Exception {
    long before = node.number("memory", "mem_budget_data");
    node.client.ask(add);
    node.client.ask(add);
    assertTrue(node.number("memory", "mem_budget_data") > before + bytes, remove);
    node.client.ask(remove);
    assertEquals(before, node.number("memory", "mem_budget_data"), remove);
  }

  @Test
  void diagnosticsKeepOnlyTheStartOfLongNames() throws Exception {
    String kept = "x".repeat(Excerpt.MAX_BYTES);
    String name = kept + "tail";
    try (LoneNode node = new LoneNode(directory, "--slowlog-log-slower-than", "0")) {
      node.client.ask("CLIENT SETNAME " + name);
      node.client.ask("EVAL return{err=ARGV[1]} 0 " + name);
      node.client.ask("ACL SETUSER default resetkeys");
      for (int i = 0; i < 2; i++) {
        assertTrue(node.client.ask("GET " + name).startsWith("-NOPERM"));
        assertTrue(node.client.ask("AUTH " + name + " wrong").startsWith("-WRONGPASS"));
      }
      for (String report : List.of("ACL LOG", "SLOWLOG GET", "CLIENT LIST", "INFO errorstats")) {
        String reply = node.client.ask(report);
        assertTrue(reply.contains(kept + "...") && !reply.contains(name), report);
      }
    }
  }
}
