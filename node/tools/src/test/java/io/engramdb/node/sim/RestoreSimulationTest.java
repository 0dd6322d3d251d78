package io.engramdb.node.sim;

import static io.engramdb.node.sim.TransactionLoad.DURABLE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.config.StorageNames;
import io.engramdb.node.restore.Restore;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.node.restore.SeedFile;
import io.engramdb.node.shard.EffectCodec;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Dependency;
import io.engramdb.snapshot.archive.SegmentBuilder;
import io.engramdb.snapshot.objects.DirectoryObjects;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.ReadWatcher;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.sim.SimLogCluster;
import io.engramdb.txlog.sim.SimOptions;
import java.io.IOException;
import java.lang.classfile.ClassTransform;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Archives the logs of simulated runs, whose shards' clocks differ by seconds, and restores them to
 * random times with the real tool.
 */
@NullMarked
@Tag("long")
class RestoreSimulationTest {
  private static final int SEEDS = Integer.getInteger("sim.restore.seeds", 6);
  private static final int RESTORES_PER_SEED = 8;
  private static final long SPAN_MS = 8_000;
  private static final String HALF = "half a transaction";

  /** Hides the dependencies of transactions from a restore. */
  public static final class NoDependencies {
    private NoDependencies() {}

    public static List<Dependency> getDependenciesList(Change change) {
      return List.of();
    }
  }

  @TempDir Path temp;

  @Test
  void everyRestoreHasWholeTransactions() throws IOException {
    assertNull(violationOfSeeds(temp));
  }

  @Test
  void shardsMustMoveBackForTransactions() throws IOException {
    String mutant = "sim.RestoreSimulationTest$NoDependencies";
    assertDetected(
        "transaction",
        "restore.ClusterCut",
        Mutation.redirects("lacksDependencyOf", "getDependenciesList", mutant));
  }

  @Test
  void shardsMustMoveBackForSlotMoves() throws IOException {
    assertDetected("move", "resharding.SlotMover", Mutation.answers("dependOnSource", 0));
  }

  @Test
  void alsoIfNoTransactionHasCrossedShards() throws IOException {
    assertDetected("in-place-move", "transaction.records.JoinedSlots", Mutation.answers("log", 0));
  }

  private void assertDetected(String kind, String type, ClassTransform change) throws IOException {
    assertNull(firstViolation(temp.resolve("intact").resolve(kind).toString()));
    String found =
        Mutation.of(kind, type, change)
            .noticedBy("call RestoreSimulationTest " + temp.resolve("mutant").resolve(kind));
    assertTrue(found != null && found.startsWith(HALF), found);
  }

  /**
   * The clock of shard 2 lags, so a restore to the time before some requests would include its part
   * of them. The directory's name says what they are. Also runs in a mutation's class loader.
   */
  static @Nullable String firstViolation(String path) throws IOException {
    Path directory = Path.of(path);
    try (TransactionCluster run =
        new TransactionCluster(new Random(1), RestoreSimulationTest::addShard)) {
      run.start();
      Runnable appendToBoth =
          directory.endsWith("in-place-move")
              ? () -> Stream.of("APPEND a #", "APPEND b #").forEach(each -> complete(run, each))
              : () -> complete(run, "APPEND a #; APPEND b #");
      appendToBoth.run();
      Instant before = Instant.ofEpochMilli(run.cluster.shard(0).leading().scheduler().wallMs());
      run.cluster.runFor(100);
      if (path.endsWith("move")) {
        appendToBoth.run();
        run.cluster.move(SlotSet.of(SimCluster.slotOf("b"), SimCluster.slotOf("b")), 1, 2);
        run.cluster.runFor(1_000);
        assertEquals(1, run.cluster.takenMoves());
      }
      complete(run, "APPEND c #; APPEND b #");
      assertEquals(List.of(), run.finish());
      StoreUrl store = StoreUrl.parse("file:" + directory.resolve("store"));
      for (int i = 0; i < run.cluster.shards().size(); i++) {
        archive(run.cluster.shard(i).log(), i, store);
      }
      Map<String, String> restored = restore(RestoreRequest.at(store, before), directory);
      return violations(run, restored).stream().findFirst().orElse(null);
    }
  }

  private static void addShard(SimCluster cluster, SlotSet slots) {
    SimWorld.Shape shape = SimWorld.Shape.plain();
    Arrays.fill(shape.skewMs(), cluster.shards().size() == 2 ? -4_000 : 0);
    cluster.add(new SimWorld(1, shape, SimOptions.defaults(), (_, log) -> log), slots);
  }

  private static void complete(TransactionCluster run, String request) {
    run.send(request);
    run.cluster.runFor(100);
  }

  private static @Nullable String violationOfSeeds(Path directory) throws IOException {
    for (int seed = 1; seed <= SEEDS; seed++) {
      TransactionRun random = new TransactionRun(seed).withoutRollbacks();
      List<String> found = new ArrayList<>(random.run(SPAN_MS));
      if (found.isEmpty()) {
        found.addAll(checkRestores(random.run, directory.resolve("seed-" + seed), seed));
      }
      if (!found.isEmpty()) {
        return found.getFirst() + ", seed " + seed;
      }
    }
    return null;
  }

  private static List<String> checkRestores(TransactionCluster run, Path directory, int seed)
      throws IOException {
    StoreUrl store = StoreUrl.parse("file:" + directory.resolve("store"));
    long bornMs = 0;
    List<Long> times = new ArrayList<>();
    for (int i = 0; i < run.cluster.shards().size(); i++) {
      List<Long> own = archive(run.cluster.shard(i).log(), i, store);
      bornMs = Math.max(bornMs, own.getFirst());
      times.addAll(own);
    }
    List<String> found = new ArrayList<>();
    Map<String, String> newest = restore(RestoreRequest.newest(store), directory);
    for (String key : DURABLE) {
      if (!run.versions.of(key).getLast().equals(newest.get(key))) {
        found.add("a restore of the whole archive has another value of " + key);
      }
    }
    Random random = new Random(seed);
    for (int i = 0; i < RESTORES_PER_SEED; i++) {
      long timeMs = Math.max(bornMs, times.get(random.nextInt(times.size())));
      RestoreRequest request = RestoreRequest.at(store, Instant.ofEpochMilli(timeMs));
      found.addAll(violations(run, restore(request, directory)));
    }
    return found;
  }

  /** Returns the times of the log's records. */
  private static List<Long> archive(SimLogCluster log, int shard, StoreUrl url) throws IOException {
    UUID id = StorageNames.uuidOf(SimSlotNode.idOf(shard));
    List<SegmentBuilder> segment = new ArrayList<>();
    List<Long> times = new ArrayList<>();
    log.replayAgreed(
        log.agreedIndex(),
        (term, index, kind, payload) -> {
          if (kind == RecordKind.GENESIS) {
            UUID incarnation = Genesis.decode(payload).incarnation();
            segment.add(SegmentBuilder.behind(id, incarnation, 0, -1, 0, 0, 0));
            segment.getFirst().other(kind.code(), term, index, payload);
          } else if (kind == RecordKind.DATA) {
            int checksum = EffectCodec.runningChecksum(payload);
            long logTime = EffectCodec.logTime(payload);
            segment.getFirst().data(kind.code(), term, index, logTime, checksum, payload);
            times.add(EffectCodec.timeMs(payload));
          }
        });
    // Beyond the end of every shard's log.
    segment.getFirst().covered(times.getLast() + 1_000_000);
    try (SnapshotStore store = SnapshotStore.open(url.child("shard-" + (shard + 1)))) {
      store.archive().put(segment.getFirst().end(log.agreedIndex()));
    }
    return times;
  }

  /** Returns the strings with which a restore seeds a new shard. */
  static Map<String, String> restore(RestoreRequest request, Path parent) throws IOException {
    Path directory = Files.createTempDirectory(parent, "restored");
    Path node = directory.resolve("node");
    SeedFile.plant(
        new Restore(request).fetch(directory, _ -> {}),
        List.of(new SeedFile.Shard("ab".repeat(20), SlotSet.ALL, List.of(node))),
        1,
        DataCapacity.ofMemory(64 << 20),
        ModulePolicy.FAIL,
        ReadWatcher.NONE);
    Map<String, String> strings = new HashMap<>();
    KeyVisitor visitor =
        new KeyVisitor() {
          @Override
          protected void begin(RdbKey key, Kind kind, long count) {}

          @Override
          public void string(RdbKey key, byte[] value) {
            strings.put(new String(key.name(), US_ASCII), new String(value, US_ASCII));
          }
        };
    Path seeds = node.resolve(StorageNames.SNAPSHOT_DIRECTORY);
    try (SnapshotStore store = new SnapshotStore(new DirectoryObjects(seeds))) {
      store.read(store.list().getFirst(), visitor);
    }
    return strings;
  }

  /** With one write of a request, a restore must have its other writes and what it has read. */
  static List<String> violations(TransactionCluster run, Map<String, String> strings) {
    List<String> found = new ArrayList<>();
    Map<String, List<String>> included = new HashMap<>();
    for (String key : DURABLE) {
      List<String> all = run.versions.of(key);
      int version = all.indexOf(strings.getOrDefault(key, KeyVersions.ABSENT));
      if (version < 0) {
        found.add("a restore has a value of " + key + " that never committed");
      }
      included.put(key, all.subList(0, version + 1).stream().map(KeyVersions::tokenOf).toList());
    }
    for (SimRequest request : run.requests) {
      List<Boolean> parts = new ArrayList<>();
      for (String key : request.keysWrittenBy("APPEND", "MSET")) {
        List<String> tokens = included.get(key);
        if (tokens != null) {
          parts.add(tokens.contains(request.token));
        }
      }
      boolean isPresent = parts.contains(true);
      for (SimRequest.Read read : request.reads()) {
        List<String> tokens = included.get(read.key());
        if (tokens != null) {
          parts.add(tokens.contains(KeyVersions.tokenOf(read.value())));
        }
      }
      if (isPresent && parts.contains(false)) {
        found.add(HALF + " in a restore: " + request);
      }
    }
    return found;
  }
}
