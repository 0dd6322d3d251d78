package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.TierStats;
import io.engramdb.node.search.live.IndexStatus;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.schema.SchemaParser;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backfill, backpressure, memory, flash and saved graphs of search indexes. */
@NullMarked
class SearchResourcesTest {
  private static final String VECTORS =
      "idx PREFIX 1 d: SCHEMA n NUMERIC"
          + " v VECTOR HNSW 8 TYPE FLOAT32 DIM 32 DISTANCE_METRIC L2 EF_CONSTRUCTION 20";

  /** Writes documents with the numbers ARGV[1] to ARGV[2], each with ARGV[3] distinct words. */
  private static final String WRITE_TEXTS =
      "for i = ARGV[1], ARGV[2] do local t = {}"
          + " for j = 1, ARGV[3] do t[j] = 'w' .. i .. 'x' .. j end"
          + " redis.call('hset', 'd:' .. i, 'n', i, 't', table.concat(t, ' ')) end";

  private final Path directory;
  private final SearchWorld search;
  private final SimNode primary;
  private final SimNode replica;

  SearchResourcesTest(@TempDir Path directory) {
    this.directory = directory;
    search = new SearchWorld(directory);
    primary = search.primary;
    replica = search.replica;
  }

  @AfterEach
  void stop() {
    search.close();
  }

  private long usedBytes() {
    return primary.shard().keyspaces().usedBytes();
  }

  private String writeTexts(int first, int last, int words) {
    return search.call("EVAL", WRITE_TEXTS, "0", "" + first, "" + last, "" + words);
  }

  @Test
  void aSearchWaitsForTheBackfillAndStatisticsDoNot() {
    primary.limitHeap(16 << 20);
    search.start();
    search.fill(3000, 1);
    IndexDefinition definition = search.define(SearchWorld.SCHEMA);
    var result = search.search(primary, search.all());
    var status = search.of(primary).statistics(definition, QueryBudget.unlimited());
    search.awaitWithoutTime(status::isDone);
    assertTrue(status.join().part().backfilling() && status.join().part().progress() < 1);
    assertFalse(result.isDone());

    assertEquals(3000, search.get(result).part().size());
    IndexStatus done = search.status(primary);
    assertTrue(!done.backfilling() && done.progress() == 1);
    assertEquals(3000, done.statistics().documents());
  }

  @Test
  @Tag("long")
  void aScriptDrivesTheBackfillThatItNeeds() {
    primary.limitHeap(16 << 20);
    search.start();
    search.fill(3000, 1);
    search.call("DEL", "d:0");
    search.define(SearchWorld.SCHEMA);
    assertEquals("2999", search.call("EVAL", "return redis.call('ft.purge')", "0"));
  }

  @Test
  void skipInitialScanHoldsUntilAReload() {
    search.start();
    search.call("HSET", "d:old", "n", "1");
    search.awaitReplica();
    search.define("idx PREFIX 1 d: SKIPINITIALSCAN SCHEMA n NUMERIC");
    search.call("HSET", "d:new", "n", "2");
    search.awaitReplica();
    assertEquals(List.of("d:new=2"), search.rows(replica));
    search.restart(replica);
    assertEquals(List.of("d:new=2", "d:old=1"), search.rows(replica));
  }

  @Test
  void onlyTheWritersOfALaggingIndexWait() {
    primary.limitHeap(16 << 20);
    search.start();
    search.define(SearchWorld.SCHEMA);
    SearchWorld.Gate gate = search.gate();
    SearchWorld.Range job = search.all();
    job.onSelect = gate;
    var slow = search.search(primary, job);
    gate.awaitArrival();
    search.fill(3000, 1);

    TestClient writer = search.send("HSET", "d:late", "n", "2");
    assertEquals("1", search.call("HSET", "other", "n", "1"));
    assertEquals("+OK", search.call("SET", "d:string", "v"));
    assertEquals("1", search.call("HGET", "d:0", "n"));
    assertEquals(List.of(), writer.replies());
    assertFalse(primary.shard().hasRoomForWrites());

    gate.open();
    search.await(() -> !writer.replies().isEmpty());
    assertEquals(List.of(), search.get(slow).part());
    assertEquals(3001, search.rows(primary).size());
  }

  @Test
  void anIndexCountsAsDataUntilItIsDropped() {
    search.start();
    writeTexts(1, 300, 20);
    long unindexedBytes = usedBytes();
    search.define(SearchWorld.SCHEMA);
    assertEquals(300, search.rows(primary).size());
    // Each text moves to an array that its hash and the index share.
    long keyBytes = primary.shard().keyspaces().totalBytes();
    assertEquals(36, (keyBytes - unindexedBytes) / 300.0, 16);
    KeyspaceValidator.validate(primary.shard().keyspaces());
    search.await(() -> usedBytes() == keyBytes + search.gauges(primary).heapBytes());
    primary.shard().limitMemory(keyBytes + 1000);
    assertTrue(search.call("HSET", "d:0", "n", "1").startsWith("-OOM"));

    search.of(primary).drop("idx");
    assertEquals(keyBytes, usedBytes());
    assertEquals("1", search.call("HSET", "d:0", "n", "1"));
  }

  @Test
  @Tag("long")
  void evictionAllowsForWhatTheIndexIsAboutToFree() {
    search.start();
    search.define(VECTORS);
    writeVectors(0, 2000);
    search.await(() -> usedBytes() - primary.shard().keyspaces().totalBytes() == indexBytes());
    primary.shard().keyspaces().access().policy = EvictionPolicy.ALLKEYS_RANDOM;
    long limitBytes = usedBytes() / 10 * 8;
    primary.shard().limitMemory(limitBytes);
    search.world.runFor(5);
    long evicted = primary.shard().keyspaces().stats().evictedKeys;
    assertTrue(evicted > 200 && evicted < 600, () -> evicted + " keys were evicted");
    assertEquals(search.rows(primary).size(), search.status(primary).statistics().documents());
  }

  private long indexBytes() {
    return search.gauges(primary).heapBytes();
  }

  @Test
  void aBackfillThatDoesNotFitFailsAndIsRepeatedWhenThereIsRoom() {
    primary.limitHeap(8 << 20);
    search.start();
    writeTexts(1, 1500, 20);
    String filler = "v".repeat(10_000);
    int fillers = 0;
    while (!search.call("MSET", "a" + fillers, filler, "b" + fillers, filler).startsWith("-OOM")) {
      fillers++;
    }
    search.define(SearchWorld.SCHEMA);
    CommandError error = (CommandError) search.failure(search.search(primary, search.all()));
    assertEquals("OOM", error.code());
    assertEquals(error.getMessage(), search.status(primary).failure());

    search.call(
        "EVAL", "for _, k in ipairs(redis.call('keys', '[ab]*')) do redis.call('del', k) end", "0");
    search.await(() -> !search.gauges(primary).failed());
    assertEquals(1500, search.rows(primary).size());
  }

  @Test
  void aLargeTextIsIndexedUnlessItsDistinctWordsWouldExhaustTheHeap() {
    primary.limitHeap(16 << 20);
    search.start();
    search.define(SearchWorld.SCHEMA);
    search.call("HSET", "d:prose", "n", "1", "t", "some words again ".repeat(20_000));
    assertEquals(List.of("d:prose=1"), search.rows(primary));

    String distinct =
        IntStream.range(0, 40_000).mapToObj(i -> "w" + i).collect(Collectors.joining(" "));
    search.call("HSET", "d:distinct", "n", "2", "t", distinct);
    CommandError error = (CommandError) search.failure(search.search(primary, search.all()));
    assertEquals("OOM", error.code());
    search.call("SET", "d:distinct", distinct + distinct);
    search.await(() -> !search.gauges(primary).failed());
    assertEquals(List.of("d:prose=1"), search.rows(primary));
  }

  @Test
  void coldValuesAreIndexedAndLoadedWithoutTheShardThread() {
    search.world.spillAll();
    search.start();
    search.fill(100, 1);
    search.define(SearchWorld.SCHEMA);
    search.call("HSET", "d:new", "n", "2");
    assertEquals(101, search.rows(primary).size());
    assertEquals(List.of("d:new=2"), search.get(search.search(primary, search.range(2, 2))).part());
    TierStats tier = Objects.requireNonNull(primary.shard().keyspaces().tier()).stats();
    assertEquals(0, tier.memoryItems());
    assertEquals(0, tier.blockingReads());

    search.call("FLUSHALL");
    search.await(() -> primary.flash().storedBytes() == 0);
  }

  @Test
  void aFailedIndexThreadGivesErrorsUntilTheRebuild() {
    search.world.spillAll();
    search.start();
    search.define(SearchWorld.SCHEMA);
    assertEquals(List.of(), search.rows(primary));
    primary.flash().unreadable = true;
    search.call("HSET", "d:a", "n", "1");
    assertInstanceOf(CommandError.class, search.failure(search.search(primary, search.all())));

    primary.flash().unreadable = false;
    search.await(() -> !search.gauges(primary).failed());
    assertEquals(List.of("d:a=1"), search.rows(primary));
  }

  private void writeVectors(int first, int count) {
    String script =
        "for i = ARGV[1], ARGV[1] + ARGV[2] - 1 do local v = {}"
            + " for j = 1, 32 do v[j] = struct.pack('<f', math.sin(i * j)) end"
            + " redis.call('hset', 'd:' .. i, 'n', i, 'v', table.concat(v)) end";
    assertEquals(SimReply.NIL, search.call("EVAL", script, "0", "" + first, "" + count));
  }

  /** Returns how many vectors the replica has linked since its start. */
  private long awaitLinks(int documents) {
    search.awaitReplica();
    assertEquals(documents, search.rows(replica).size());
    search.await(() -> search.gauges(replica).unlinkedVectors() == 0);
    return search.of(replica).linkedVectors();
  }

  private List<Path> graphFiles() {
    File[] files = directory.resolve("n2/indexes").toFile().listFiles();
    return files == null ? List.of() : Stream.of(files).map(File::toPath).toList();
  }

  @Test
  void aRestartAndAnAlterLinkOnlyWhatTheSavedGraphLacks() throws IOException {
    search.start();
    search.call("FLUSHALL");
    IndexDefinition created = search.define(VECTORS);
    writeVectors(0, 200);
    assertEquals(200, awaitLinks(200));

    search.restart(replica);
    writeVectors(200, 10);
    assertEquals(10, awaitLinks(210));
    search.define(withField(created));
    assertEquals(10, awaitLinks(210));

    search.of(replica).stop();
    Path file = graphFiles().getFirst();
    byte[] saved = Files.readAllBytes(file);
    saved[saved.length / 2] ^= 1;
    Files.write(file, saved);
    Files.write(file.resolveSibling("0000000000000000.graph"), saved);
    search.restart(replica);
    assertEquals(210, awaitLinks(210));
    search.await(() -> graphFiles().equals(List.of(file)));

    search.of(replica).drop("idx");
    search.await(() -> graphFiles().isEmpty());
  }

  @Test
  void theOldFieldsAnswerWhileNewOnesAreIndexed() {
    primary.limitHeap(16 << 20);
    search.start();
    IndexDefinition created = search.define("idx PREFIX 1 d: SCHEMA n NUMERIC");
    search.fill(3000, 1);
    assertEquals(3000, search.rows(primary).size());

    IndexDefinition altered = search.define("idx PREFIX 1 d: SCHEMA n NUMERIC n AS m TAG");
    assertTrue(altered.isExtensionOf(created));
    var tags =
        search.of(primary).tagValues(altered, altered.fields().getLast(), QueryBudget.unlimited());
    SearchWorld.Gate gate = search.gate();
    SearchWorld.Range job = search.all();
    job.onSelect = gate;
    var rows = search.search(primary, job);
    gate.awaitArrival();
    assertTrue(search.gauges(primary).backfilling());
    assertEquals(3000, search.gauges(primary).documents());
    assertFalse(tags.isDone() || primary.shard().indexRebuilds().isRunning());
    gate.open();
    assertEquals(3000, search.get(rows).part().size());
    assertEquals(List.of(Bytes.utf8("1")), search.get(tags).part());
  }

  @Test
  void aRestartParsesOnlyWhatTheImageLacks() throws IOException {
    search.start();
    search.define(SearchWorld.SCHEMA);
    assertFalse(replica.shard().indexRebuilds().isRunning(), "all members build a new index");
    search.fill(1200, 1);
    search.awaitReplica();
    assertEquals(1200, search.rows(replica).size());
    search.of(replica).stop();
    search.call("DEL", "d:0");
    search.call("HSET", "d:1", "n", "2");
    search.call("HSET", "d:2", "unindexed", "2");
    search.awaitReplica();

    search.beginRestart(replica);
    assertTrue(replica.shard().indexRebuilds().isRunning());
    search.await(() -> replica.shard().state().showsData());
    assertEquals(search.rows(primary), search.rows(replica));
    assertFalse(replica.shard().indexRebuilds().isRunning());
    assertEquals(1198, search.of(replica).restoredDocuments());

    search.of(replica).stop();
    Path image = graphFiles().getFirst();
    byte[] saved = Files.readAllBytes(image);
    saved[saved.length / 2] ^= 1;
    Files.write(image, saved);
    search.restart(replica);
    assertEquals(search.rows(primary), search.rows(replica));
    assertEquals(0, search.of(replica).restoredDocuments());
  }

  @Test
  @Tag("long")
  void anIdleIndexIsSavedBeforeAnyStop() {
    search.start();
    search.define(SearchWorld.SCHEMA);
    search.fill(1200, 1);
    search.await(() -> graphFiles().stream().anyMatch(file -> file.toString().endsWith(".image")));
  }

  private static IndexDefinition withField(IndexDefinition old) {
    List<Field> fields = SchemaParser.parse(VECTORS + " t TEXT").fields();
    return old.withFields(fields);
  }

  @Test
  @Tag("long")
  void aGraphIsSavedWhileItGrowsUnlessTheDiskIsTight() {
    search.start();
    search.define(VECTORS);
    search.freeDiskBytes = 1 << 20;
    writeVectors(0, 10);
    assertEquals(10, awaitLinks(10));
    search.restart(replica);
    assertEquals(List.of(), graphFiles());

    search.freeDiskBytes = Long.MAX_VALUE;
    writeVectors(10, 4200);
    search.await(() -> graphFiles().stream().anyMatch(file -> file.toString().endsWith(".graph")));
    replica.shard().limits().logDiskLow = true;
    search.freeDiskBytes = 0;
    search.await(() -> graphFiles().isEmpty());
  }
}
