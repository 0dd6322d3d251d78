package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example's value type in the parts of a server that do not know it. */
@NullMarked
@Tag("long")
@Timeout(120)
class ModuleValuesTest {
  /** A tally with this counter is too large to be encoded on the shard thread. */
  private static final int LARGE = 100_000;

  @TempDir Path directory;

  private LoneNode start(boolean flash) throws Exception {
    String arguments = "--cluster-enabled no --enable-debug-command yes";
    String tier = flash ? " --flash-size 64mb --flash-spill-all yes" : "";
    return Tallies.start(directory, (arguments + tier).split(" ", -1));
  }

  private static String payload(String module, int encoding, ModuleData.Item... items)
      throws IOException {
    ModuleData data = new ModuleData(module, encoding, List.of(items));
    return new String(
        DumpPayload.encode(RdbVersion.REDIS_7_0, false, to -> to.module(new RdbKey(), data)),
        ISO_8859_1);
  }

  @Test
  void residentAndColdValuesWorkWithGenericCommandsAndSnapshots() throws Exception {
    String digest;
    try (LoneNode node = start(false)) {
      genericCommands(node);
      badPayloadsChangeNothing(node.client);
      eviction(node);
      digest = saveAndChange(node.client);
    }
    try (LoneNode node = start(true)) {
      assertEquals(digest, node.client.ask("DEBUG DIGEST"));
      genericCommands(node);
      assertTrue(node.number("flash", "tier_flash_items") > 0);
      long reads = node.number("flash", "flash_reads");
      checkContains(node.client, "TYPE b; SCAN 0 TYPE Tally-eng", "+Tally-eng|");
      assertEquals(reads, node.number("flash", "flash_reads"));
      digest = saveAndChange(node.client);
    }
    try (LoneNode node = start(false)) {
      assertEquals(digest, node.client.ask("DEBUG DIGEST"));
    }
  }

  private static void genericCommands(LoneNode node) throws IOException {
    RespSocket client = node.client;
    check(client, "FLUSHALL; SET s x; TALLY.ADD a 99 7", "+OK|+OK|:7|");
    check(client, "TYPE a; OBJECT ENCODING a", "+Tally-eng|$3|raw|");
    check(client, "SCAN 0 COUNT 100 TYPE tally-ENG", "*2|$1|0|*1|$1|a|");
    check(client, "SCAN 0 COUNT 100 TYPE module", "*2|$1|0|*0|");
    for (String wrong : List.of("GET a", "SORT a", "ZUNION 1 a", "XLEN a", "TALLY.ADD s 0 1")) {
      checkContains(client, wrong, "-WRONGTYPE");
    }
    String usage = client.ask("MEMORY USAGE a");
    assertTrue(usage.matches(":[89]\\d\\d\\|"), usage);
    checkContains(client, "DEBUG OBJECT a", "encoding:raw");

    check(client, "COPY a b", ":1|");
    assertEquals(client.ask("DEBUG DIGEST-VALUE a"), client.ask("DEBUG DIGEST-VALUE b"));
    check(client, "TALLY.ADD b 99 1; TALLY.GET a 99", ":8|:7|");
    assertNotEquals(client.ask("DEBUG DIGEST-VALUE a"), client.ask("DEBUG DIGEST-VALUE b"));
    assertEquals("+OK|", Tallies.restore(client, "r", Tallies.dump(client, "b")));
    check(client, "RENAME r c; MOVE c 1; SELECT 1; TALLY.GET c 99; SELECT 0", "+OK|:1|+OK|:8|+OK|");
    check(client, "PEXPIRE a 1", ":1|");
    node.awaitReply("DBSIZE", ":2|"::equals);
  }

  private static void badPayloadsChangeNothing(RespSocket client) throws IOException {
    assertEquals(
        "-ERR Bad data format: a value of module \"graphdata\" (its encoding 4) can't be read"
            + " (key 'bad')|",
        Tallies.restore(client, "bad", payload("graphdata", 4)));
    ModuleData.Item one = new ModuleData.Int64(1);
    for (String payload :
        List.of(
            payload("Tally-eng", 1, one, new ModuleData.Blob(new byte[7])),
            payload("Tally-eng", 2, one, new ModuleData.Blob(new byte[8])))) {
      String reply = Tallies.restore(client, "bad", payload);
      assertTrue(reply.matches("-ERR Bad data format: .*Tally-eng.* can't be read: .+"), reply);
    }
    check(client, "EXISTS bad", ":0|");
  }

  private static void eviction(LoneNode node) throws IOException {
    check(node.client, "CONFIG SET maxmemory 3mb maxmemory-policy allkeys-lru", "+OK|");
    for (int i = 0; i < 10; i++) {
      check(node.client, "TALLY.ADD e" + i + " " + LARGE + " 1", ":1|");
    }
    assertTrue(node.number("stats", "evicted_keys") >= 5);
    check(node.client, "CONFIG SET maxmemory 0; FLUSHALL", "+OK|+OK|");
  }

  /** Leaves a snapshot and later changes for the next start, and returns the digest. */
  private static String saveAndChange(RespSocket client) throws IOException {
    String changes = "TALLY.ADD large " + LARGE + " 1; TALLY.ADD small 0 1";
    check(client, changes + "; SAVE; " + changes, ":1|:1|+OK|:2|:2|");
    return client.ask("DEBUG DIGEST");
  }
}
