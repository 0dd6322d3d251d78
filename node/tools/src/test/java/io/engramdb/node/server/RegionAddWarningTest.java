package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.cli.CommandRun;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.server.RegionClusters.Cluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code engram region add} says about requests across shards, and what they then do. */
@Tag("long")
@NullMarked
class RegionAddWarningTest {
  private static final String PREFIX = "warning: ";

  @Test
  void theWarningIsTheSentenceOfTheManual(@TempDir Path root) throws Exception {
    try (RegionClusters regions = new RegionClusters(root)) {
      Cluster eu = regions.define(2, 1, "atomic-multi-key yes", "atomic-multi-key-strict yes");
      CommandRun run = add(eu, regions.define(1, 1));
      String warning = run.err().lines().findFirst().orElseThrow();
      assertTrue(warning.startsWith(PREFIX + "In a region with several shards"), warning);
      String manual = Files.readString(Path.of("../../docs/regions.md")).replace("`", "");
      assertTrue(manual.contains(warning.substring(PREFIX.length())), warning);

      RespSocket client = eu.nodes.endpoint(0);
      assertEquals("+OK|", client.ask("MSET a 1 b 2"));
      assertEquals("*2|$1|1|$1|2|", client.ask("MGET a b"));
      assertTrue(client.ask("RENAME a b").startsWith("-CROSSSLOT"));
    }
  }

  @Test
  void standaloneServersGetNoWarning(@TempDir Path root) throws Exception {
    try (RegionClusters regions = new RegionClusters(root)) {
      String standalone = "cluster-enabled no";
      CommandRun run = add(regions.define(1, 1, standalone), regions.define(1, 1, standalone));
      assertFalse(run.err().contains(PREFIX), run::toString);
    }
  }

  private static CommandRun add(Cluster eu, Cluster us) throws Exception {
    eu.start();
    us.start();
    CommandRun run =
        CommandRun.of(
            "region",
            "add",
            "--json",
            "--allow-plain-links",
            "--cluster=eu=127.0.0.1:" + eu.nodes.node(0).port,
            "--cluster=us=127.0.0.1:" + us.nodes.node(0).port);
    assertEquals(0, run.code(), run::toString);
    assertTrue(new ObjectMapper().readTree(run.out()).isObject(), run::toString);
    assertFalse(run.out().contains("warning"), run::toString);
    return run;
  }
}
