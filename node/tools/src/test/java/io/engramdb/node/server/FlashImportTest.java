package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.rdb.StockRedis;
import io.engramdb.node.rdb.TextClient;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with a tier on RocksDB copies and follows a source that has many times its memory. */
@NullMarked
@Timeout(120)
@Tag("long")
class FlashImportTest {
  private static final int DATABASES = 2;
  private static final int COMMANDS = 400;
  private static final int LARGE_KEYS = 400;
  private static final int MEMORY_BYTES = 1 << 20;

  @TempDir Path directory;

  private final long seed = Seeds.or(1);

  private LoneNode tieredNode() throws Exception {
    String flags = "--flash-size 64mb --cluster-enabled no --enable-debug-command yes --maxmemory ";
    return new LoneNode(directory.resolve("node"), (flags + MEMORY_BYTES).split(" "));
  }

  private StockRedis source() throws Exception {
    return StockRedis.start(directory, "--repl-diskless-sync-delay", "0");
  }

  /** Adds six times the node's memory, and changes values of all types. */
  private static void write(StockRedis source, RandomWriter writer) throws IOException {
    writer.write(COMMANDS);
    for (int key = 0; key < LARGE_KEYS; key++) {
      source.call("APPEND", "large" + key, String.format(Locale.ROOT, "%08d", key).repeat(2048));
    }
  }

  private static void awaitMarker(StockRedis source, LoneNode node, String word)
      throws IOException {
    source.call("SET", "marker", word);
    node.awaitReply("GET marker", reply -> reply.contains(word));
  }

  private void verify(StockRedis source, LoneNode node) throws IOException {
    assertTrue(node.number("flash", "tier_flash_items") > LARGE_KEYS * 3 / 4);
    assertTrue(node.number("flash", "flash_reads") > LARGE_KEYS / 2);
    try (TextClient theirs = new TextClient(source.port());
        TextClient ours = new TextClient(node.port)) {
      SameContent.check(theirs, ours, DATABASES, "-Dseed=" + seed);
    }
    node.await("memory", fields -> Long.parseLong(fields.get("used_memory")) < 2 * MEMORY_BYTES);
  }

  @Test
  void replicaOfReplacesColdValuesAndFollowsTheSource() throws Exception {
    try (StockRedis source = source();
        LoneNode node = tieredNode();
        RandomWriter writer = new RandomWriter(source.port(), seed, DATABASES)) {
      for (int key = 0; key < 100; key++) {
        assertEquals(":20001|", node.client.ask("SETRANGE large" + key + " 20000 x"));
      }
      write(source, writer);
      assertEquals("+OK|", node.client.ask("REPLICAOF 127.0.0.1 " + source.port()));
      awaitMarker(source, node, "copied");
      write(source, writer);
      awaitMarker(source, node, "followed");
      verify(source, node);
    }
  }

  @Test
  void importCopiesAndFollowsTheSource() throws Exception {
    try (StockRedis source = source();
        LoneNode node = tieredNode();
        RandomWriter writer = new RandomWriter(source.port(), seed, DATABASES)) {
      write(source, writer);
      try (ImportProcess copy =
          ImportProcess.start(
              directory, "redis://127.0.0.1:" + source.port(), "--to", "127.0.0.1:" + node.port)) {
        copy.awaitLine("following the source");
        write(source, writer);
        awaitMarker(source, node, "followed");
        copy.tellToEnd();
        copy.done();
      }
      verify(source, node);
    }
  }
}
