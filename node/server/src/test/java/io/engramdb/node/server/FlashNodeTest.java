package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.tier.FlashFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One node with a flash tier on RocksDB. */
@NullMarked
@Timeout(120)
@Tag("cluster")
class FlashNodeTest {
  private static final int KEYS = 4000;
  private static final int BATCH = 100;
  private static final int LARGE_BYTES = 1 << 20;
  private static final String[] TIERED = {
    "--flash-size", "64mb", "--maxmemory", "2mb", "--enable-debug-command", "yes"
  };

  @TempDir Path directory;

  private static String value(int key) {
    byte[] bytes = new byte[2048];
    new Random(key).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static void load(RespSocket client) throws IOException {
    assertEquals(":" + LARGE_BYTES + "|", client.ask("SETRANGE large " + (LARGE_BYTES - 1) + " x"));
    for (int key = 0; key < KEYS; key++) {
      client.send("SET key" + key + " " + value(key) + "\r\n");
      for (int i = 0; key % BATCH == BATCH - 1 && i < BATCH; i++) {
        assertEquals("+OK|", client.reply());
      }
    }
  }

  private static void verify(RespSocket client) throws IOException {
    for (int key = 0; key < KEYS; key++) {
      assertTrue(client.ask("GET key" + key).contains(value(key)));
    }
    assertEquals(":" + LARGE_BYTES + "|", client.ask("STRLEN large"));
  }

  @Test
  @Tag("long")
  void aSnapshotBlocksOnNoReadAndMovesBetweenTieredAndUntieredNodes() throws Exception {
    try (LoneNode node = new LoneNode(directory, TIERED)) {
      load(node.client);
      Map<String, String> before = node.info("flash");
      assertTrue(Long.parseLong(before.get("tier_flash_items")) > KEYS * 3 / 4, before::toString);
      assertEquals("+OK|", node.client.ask("SAVE"));
      Map<String, String> after = node.info("flash");
      assertEquals(before.get("tier_flash_items"), after.get("tier_flash_items"));
      assertEquals("0", after.get("flash_blocking_reads"));
      verify(node.client);
      assertTrue(node.number("flash", "tier_flash_hits") > KEYS / 2);
      assertTrue(node.number("flash", "flash_read_usec_max") > 0);
      assertTrue(node.number("memory", "mem_budget_flash") > 0);
    }
    assertFalse(Files.exists(directory.resolve("flash-tier")));
    try (LoneNode node = new LoneNode(directory)) {
      assertEquals(Map.of(), node.info("flash"));
      verify(node.client);
    }
    try (LoneNode node = new LoneNode(directory, TIERED)) {
      verify(node.client);
      assertTrue(node.number("memory", "used_memory") < 3 << 20);
    }
  }

  @Test
  @Tag("long")
  void aDamagedTierRefusesReadsUntilTheShardIsRebuilt() throws Exception {
    try (LoneNode node = new LoneNode(directory, TIERED)) {
      load(node.client);
      node.await("flash", fields -> Long.parseLong(fields.get("flash_disk_bytes")) > 0);
      FlashFiles.damage(directory.resolve("flash-tier"));
      int refused = 0;
      for (int key = 0; key < KEYS; key++) {
        String reply = node.client.ask("GET key" + key);
        refused += reply.startsWith("-TRYAGAIN") ? 1 : 0;
        assertTrue(reply.startsWith("-TRYAGAIN") || reply.contains(value(key)), reply);
      }
      assertTrue(refused > 0);

      ShardRuntime damaged = node.runtime().shard();
      node.runtime().maintain();
      assertNotSame(damaged, node.runtime().shard());
      try (RespSocket client = new RespSocket(node.port)) {
        while (!client.ask("INFO raft").contains("raft_state:leading")) {
          Eventually.pause();
        }
        verify(client);
      }
    }
  }

  @Test
  @Tag("long")
  void theFilesOfAnIdleNodeShrinkAfterDeletionsExpiryAndOverwrites() throws Exception {
    String[] removals = {"DEL key%d", "PEXPIRE key%d 50", "SET key%d short"};
    try (LoneNode node = new LoneNode(directory, TIERED)) {
      load(node.client);
      node.await("flash", fields -> Long.parseLong(fields.get("flash_disk_bytes")) > 8 << 20);
      for (int key = BATCH; key < KEYS; key++) {
        node.client.send(removals[key % removals.length].formatted(key) + "\r\n");
      }
      for (int key = BATCH; key < KEYS; key++) {
        assertFalse(node.client.reply().startsWith("-"));
      }
      node.await("flash", fields -> Long.parseLong(fields.get("flash_disk_bytes")) < 2 << 20);
      for (int key = 0; key < BATCH; key++) {
        assertTrue(node.client.ask("GET key" + key).contains(value(key)));
      }
    }
  }

  @Test
  void badSettingsStopTheStart() throws IOException {
    assertEquals(
        "flash-size must be 0 or at least 16mb",
        assertThrows(ConfigException.class, () -> new LoneNode(directory, "--flash-size", "1mb"))
            .getMessage());
    String file = Files.createFile(directory.resolve("file")).toString();
    assertTrue(
        assertThrows(
                IOException.class,
                () -> new LoneNode(directory, "--flash-size", "1gb", "--flash-dir", file))
            .getMessage()
            .startsWith("cannot open the flash tier in " + file));
  }
}
