package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.feature.Features;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The databases of a shard in cluster mode. The key a has the slot 15495, and b has 3300. */
@NullMarked
class ClusterDatabasesTest {
  private static final String OTHER_SHARD =
      "-CROSSSLOT The request uses databases that are on different shards";

  private final ServerHarness harness = new ServerHarness(true);
  private final Keyspaces keyspaces = harness.keyspaces;

  private String run(String command) {
    return harness.run(command.split(" "));
  }

  private void own(String slots) {
    keyspaces.slots().load(ShardSlots.words(SlotSet.parse(slots), null, null, false));
  }

  private void allowDatabases() {
    harness.client.knowsDatabaseSlots = true;
    keyspaces.features().set(FeatureVersion.LATEST);
  }

  @Test
  void theSlotsOfTheDatabasesAreAStoredFormat() {
    assertEquals(
        List.of(
            8192, 4096, 12288, 2048, 10240, 6144, 14336, 1024, 9216, 5120, 13312, 3072, 11264, 7168,
            15360),
        IntStream.range(1, DatabaseSlots.COUNT).mapToObj(DatabaseSlots::of).toList());
  }

  @Test
  void aClusterClientHasOnlyDatabaseZero() {
    keyspaces.features().set(FeatureVersion.LATEST);
    assertEquals("+OK", run("SELECT 0"));
    assertEquals("-ERR SELECT is not allowed in cluster mode", run("SELECT 1"));
    assertEquals("-ERR MOVE is not allowed in cluster mode", run("MOVE k 1"));
    assertEquals("-ERR SWAPDB is not allowed in cluster mode", run("SWAPDB 0 1"));
    assertEquals(
        "-ERR Copying to another database is not allowed in cluster mode", run("COPY k j DB 1"));
  }

  @Test
  void furtherDatabasesNeedFeatureVersionThree() {
    harness.client.knowsDatabaseSlots = true;
    keyspaces.features().set(FeatureVersion.EXTENSIONS);
    for (String command : List.of("SELECT 1", "MOVE k 1", "COPY k k DB 1")) {
      assertTrue(run(command).contains("needs feature version 3"), command);
    }
    allowDatabases();
    assertEquals("+OK", run("SELECT 15"));
    assertEquals("-ERR DB index is out of range", run("SELECT 16"));
    assertEquals("-ERR SWAPDB is not allowed in cluster mode", run("SWAPDB 1 2"));
  }

  @Test
  void moveAndCopyStayOnTheShard() {
    allowDatabases();
    own("0-5460");
    run("SET b v");
    assertEquals(OTHER_SHARD, run("MOVE b 1"));
    assertEquals(":1", run("MOVE b 2"));
    run("SELECT 2");
    assertEquals(OTHER_SHARD, run("COPY b a DB 0"));
    assertEquals(":1", run("COPY b a DB 4"));
    assertEquals(":1", run("MOVE b 0"));
  }

  @Test
  void allKeysOfADatabaseCountAndHideWithItsSlot() {
    allowDatabases();
    Stream.of("SET b v", "SELECT 1", "SET a v EX 5", "SET b v").forEach(this::run);
    assertEquals(List.of(1, 2), List.of(keyspaces.countInSlot(3300), keyspaces.countInSlot(8192)));
    assertEquals(2, keyspaces.countBeyond(SlotSet.parse("0-8191")));
    own("0-8191");
    assertEquals(":0 *0", run("DBSIZE") + " " + run("KEYS *"));
    own("8192");
    assertEquals(":2", run("DBSIZE"));
    assertTrue(run("INFO keyspace").endsWith("# Keyspace db1:keys=2,expires=1,avg_ttl=5000"));
  }

  @Test
  void anEffectHasTheSlotsOfItsDatabases() {
    assertEquals(List.of(15495, 3300), slots(0, "DEL a b"));
    assertEquals(List.of(8192), slots(1, "DEL a b"));
    assertEquals(List.of(8192), slots(1, "FLUSHDB"));
    assertEquals(List.of(), slots(0, "FLUSHDB"));
    assertEquals(List.of(), slots(1, "FLUSHALL"));
    assertEquals(List.of(8192, 15495), slots(1, "MOVE a 0"));
    assertEquals(List.of(15495, 4096), slots(0, "COPY a b REPLACE DB 2"));
    assertEquals(List.of(4096, 3300), slots(2, "COPY a b DB 0"));
  }

  private static List<Integer> slots(int database, String effect) {
    byte[][] words =
        Stream.of(effect.split(" ")).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new);
    return new CommandKeys(Features.installed()).slotsOf(database, words);
  }
}
