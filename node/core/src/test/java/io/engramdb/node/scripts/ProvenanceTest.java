package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.shard.CommandSearch;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.ReplayExecutor;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The cause and origin of effects, as the primary writes them and as readers see them. */
@NullMarked
class ProvenanceTest {
  private static final int PART_BYTES = 255 * 1024;

  private static TestShard shard(FeatureVersion version) {
    TestShard shard = new TestShard(2, ScriptFile.DEFAULT_CLOCK_MS, 1);
    shard.keyspaces().features().set(version);
    return shard;
  }

  private static void run(TestShard shard, String... requests) {
    for (String request : requests) {
      String reply = shard.run(Args.of(request.split(" ", -1)));
      assertTrue(!reply.startsWith("-"), request + ": " + reply);
    }
  }

  private static void replicate(TestShard shard, String... words) {
    shard.follow(false);
    assertNull(shard.replicate(words));
    shard.keyspaces().source().load(List.of());
  }

  /** Returns the records of one effect of each cause that a lone shard has. */
  private static List<byte[]> everyCause(FeatureVersion version) {
    TestShard shard = shard(version);
    run(shard, "SET lazy v PX 10", "SET active v PX 10", "HSET h f v g v");
    run(shard, "HPEXPIRE h 10 FIELDS 1 f");
    shard.commit();
    shard.advance(200);
    run(shard, "MULTI", "APPEND lazy w", "HSET h f w", "EXEC");
    shard.commit();
    shard.cycle();
    shard.commit();
    replicate(shard, "DEL", "h");
    shard.limitMemory(1, EvictionPolicy.ALLKEYS_RANDOM);
    run(shard, "GET other");
    shard.commit();
    assertEquals(KeyspaceText.of(shard.keyspaces()), KeyspaceText.of(shard.replayed()));
    return shard.records();
  }

  /** One line per batch. */
  private static List<String> batches(List<byte[]> records) {
    EffectReader reader = new EffectReader();
    List<String> lines = new ArrayList<>();
    for (byte[] record : records) {
      for (List<Effect> batch : reader.read(1, record.clone())) {
        lines.add(batch.stream().map(ProvenanceTest::text).collect(Collectors.joining(", ")));
      }
    }
    return lines;
  }

  private static String text(Effect effect) {
    Provenance provenance = effect.provenance();
    String name = new String(effect.words()[0], StandardCharsets.UTF_8).toUpperCase(Locale.ROOT);
    String key = new String(effect.words()[1], StandardCharsets.UTF_8);
    return (name + " " + key + " " + provenance.cause() + " " + provenance.origin()).strip();
  }

  @Test
  void thePrimaryLabelsWhatNoClientHasCaused() {
    List<String> batches = batches(everyCause(FeatureVersion.EXTENSIONS));
    assertEquals(
        List.of(
            "DEL lazy EXPIRY, APPEND lazy CLIENT, HDEL h EXPIRY, HSET h CLIENT",
            "DEL active EXPIRY",
            "DEL h REPLICATION source:1",
            "DEL lazy EVICTION"),
        batches.subList(4, batches.size()));
  }

  @Test
  void belowItsFeatureVersionNothingIsLabeled() {
    List<byte[]> records = everyCause(FeatureVersion.CATALOG);
    records.forEach(record -> assertEquals(2, record[0]));
    assertEquals(
        batches(everyCause(FeatureVersion.EXTENSIONS)).stream()
            .map(line -> line.replaceAll("EXPIRY|EVICTION|REPLICATION source:1", "CLIENT"))
            .toList(),
        batches(records));
  }

  @Test
  void theRecordOfAClientIsTheSameInBothVersions() {
    assertArrayEquals(
        everyCause(FeatureVersion.CATALOG).getFirst(),
        everyCause(FeatureVersion.EXTENSIONS).getFirst());
  }

  @Test
  void aLabelMayStraddleTwoParts() {
    for (int shortBy = 25; shortBy < 65; shortBy++) {
      TestShard shard = shard(FeatureVersion.EXTENSIONS);
      replicate(shard, "SET", "k", "v".repeat(PART_BYTES - shortBy));
      run(shard, "SET next v");
      shard.commit();

      assertEquals(
          List.of("SET k REPLICATION source:1", "SET next CLIENT"), batches(shard.records()));
      assertEquals(3, shard.records().getFirst()[0]);
      assertEquals(2, shard.records().getLast()[0]);
      assertEquals(2, shard.replayed().keyCount());
    }
  }

  @Test
  void storedRecordsOfBothFormsAreRead() throws IOException {
    List<byte[]> records = fixture();
    assertEquals(
        List.of(
            "SET a CLIENT",
            "SET b CLIENT",
            "DEL a EXPIRY, APPEND a CLIENT",
            "DEL b EVICTION",
            "SET c SLOT_MOVE shard-2, SET d SLOT_MOVE shard-2",
            "INCR c REPLICATION 10.0.0.1:6379",
            "ACL DELUSER METADATA"),
        batches(records));

    Keyspaces keyspaces = new Keyspaces(1, null);
    ReplayExecutor replay = new ReplayExecutor(TestShard.table(new ValueLimits()), keyspaces);
    // The table has no ACL command, which is all that the last record holds.
    records.subList(0, 3).forEach(record -> replay.apply(1, record));
    TestShard expected = shard(FeatureVersion.CATALOG);
    run(expected, "SET a new", "SET c 4", "SET d 4");
    assertEquals(KeyspaceText.of(expected.keyspaces()), KeyspaceText.of(keyspaces));

    CommandSearch search = new CommandSearch("incr");
    assertEquals(-1, search.look(1, 1, records.get(1)));
    assertEquals(2, search.look(1, 2, records.get(2)));
  }

  private static List<byte[]> fixture() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(ProvenanceTest.class.getResourceAsStream("/labeled-records.txt"))) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(HexFormat.of()::parseHex)
          .toList();
    }
  }
}
