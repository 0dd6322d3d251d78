package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.bloom.BloomParameters;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.json.JsonParameters;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.OperationCommand;
import io.engramdb.node.scripts.ScriptFile.Block;
import io.engramdb.node.scripts.ScriptFile.Directive;
import io.engramdb.node.scripts.ScriptFile.Request;
import io.engramdb.node.scripts.ScriptFile.Step;
import io.engramdb.node.sketch.cuckoo.CuckooParameters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A region that runs another's operations gets its data, whatever the commands were. */
@NullMarked
class EveryOperationTest {
  /** A block ends when its data are larger, because comparing them would take too long. */
  private static final int LARGE_BYTES = 100_000;

  private static final Set<String> REFUSED =
      Set.of("flushall", "flushdb", "swapdb", "ts.createrule");

  /** These change only what belongs to one region: consumer groups and idempotent producers. */
  private static final Set<String> REGIONAL =
      Set.of(
          "xack",
          "xautoclaim",
          "xcfgset",
          "xclaim",
          "xgroup|createconsumer",
          "xgroup|delconsumer",
          "xgroup|destroy",
          "xgroup|setid",
          "xidmprecord",
          "xnack",
          "xreadgroup");

  private final Set<String> withOperations = new TreeSet<>();
  private final Set<String> withoutOperations = new TreeSet<>();
  private final Set<String> refused = new TreeSet<>();
  private final Set<String> sent = new TreeSet<>();

  @Test
  void everyWriteOfTheCommandScriptsIsReproducedOrRefused() throws IOException {
    RecordingRegion origin = new RecordingRegion(1, 0);
    RecordingRegion peer = new RecordingRegion(2, 0);
    for (Path path : CommandScriptTest.scripts()) {
      // The tests of the interpreter are slow, and the random requests use scripts too.
      if (!CommandScriptTest.name(path).startsWith("scripting/")) {
        for (Block block : ScriptFile.read(path).blocks) {
          long startMs = ScriptRunner.startOf(block);
          origin = origin.successor(startMs);
          peer = peer.successor(startMs);
          replay(origin, peer, path, block);
        }
      }
    }
    Set<String> writes = new TreeSet<>();
    for (CommandSpec spec : TestShard.table(new ValueLimits()).all()) {
      // EXEC writes the marker of ONCE, as a SET.
      if (spec.isWrite() && spec.group() != CommandGroup.SCRIPTING && !spec.isOnce()) {
        writes.add(spec.fullName());
      }
    }
    assertEquals(REFUSED, refused);
    withoutOperations.removeAll(withOperations);
    assertEquals(new TreeSet<>(REGIONAL), withoutOperations);
    writes.removeAll(withOperations);
    writes.removeAll(REGIONAL);
    assertEquals(REFUSED, writes, "commands without a sample that makes an operation");
    for (OperationCommand command : OperationCommand.all()) {
      String name = RecordingRegion.texts(List.of(command.nameBytes())).getFirst();
      // Only a heartbeat sends the first two, and only a very large pop the third.
      boolean isRare = Set.of("xgroup", "touch", "spop").contains(name);
      boolean isForRelease03 = Set.of("bf.add", "bf.madd").contains(name);
      assertTrue(sent.contains(name) || isRare || isForRelease03, name + " is unused");
    }
  }

  private void replay(RecordingRegion origin, RecordingRegion peer, Path path, Block block) {
    peer.shard.limits().stringBytes = 1;
    JsonParameters.of(peer.shard.limits()).jsonDepth = 1;
    BloomParameters.of(peer.shard.limits()).bloomBytes = 1;
    BloomParameters.of(peer.shard.limits()).bloomCapacity = 7;
    CuckooParameters.of(peer.shard.limits()).cuckooIterations = 7;
    CuckooParameters.of(peer.shard.limits()).cuckooMaxFilters = 1;
    peer.shard.limits().hyperLogLogSparseBytes = 0;
    for (Step step : block.steps()) {
      switch (step) {
        case Directive directive -> ScriptRunner.direct(origin.shard, directive);
        case Request request -> submit(origin, peer, request, path + ":" + request.line);
      }
      if (isLarge(origin)) {
        return;
      }
    }
    peer.checkReplica();
  }

  private static boolean isLarge(RecordingRegion region) {
    return region.shard.keyspaces().dataSizeBytes() > LARGE_BYTES;
  }

  private void submit(RecordingRegion origin, RecordingRegion peer, Request request, String where) {
    Args args = TestShard.args(request.words);
    CommandSpec spec = origin.shard.table().resolve(args);
    String reply = origin.shard.run(args);
    boolean logged = !origin.shard.commit().isEmpty();
    List<Operation> operations = origin.take();
    if (spec != null && reply.contains("'" + spec.fullName() + "' is not allowed in a region")) {
      refused.add(spec.fullName());
    } else if (spec != null && spec.isWrite() && logged) {
      (operations.isEmpty() ? withoutOperations : withOperations).add(spec.fullName());
    }
    operations.stream().filter(op -> !op.isPut()).forEach(op -> sent.add(op.command().text(0)));
    if ((logged || !operations.isEmpty()) && !isLarge(origin)) {
      peer.apply(operations);
      long nowMs = origin.shard.nowMs();
      assertEquals(origin.data(nowMs), peer.data(nowMs), where);
    }
  }

  @Test
  void randomRequestsAreReproducedUnderOtherLimits() {
    for (long seed = 0; seed < Long.getLong("seeds", 3); seed++) {
      Random random = new Random(seed);
      RandomRequests requests = new RandomRequests(random, RandomRequests.MODULE_REQUESTS);
      RecordingRegion origin = region(1, requests);
      RecordingRegion peer = region(2, requests);
      List<String> history = new ArrayList<>();
      try {
        for (int i = 0; i < 2500; i++) {
          history.add(step(origin, requests, random));
          if (random.nextInt(20) == 0) {
            peer.apply(origin.take());
            long nowMs = origin.shard.nowMs();
            assertEquals(origin.data(nowMs), peer.data(nowMs));
            history.clear();
          }
        }
        origin.checkReplica();
        peer.checkReplica();
      } catch (RuntimeException | AssertionError | Invariant.InvariantViolation e) {
        throw new AssertionError("seed " + seed + ", after " + history, e);
      }
    }
  }

  @Test
  void aPeerOfRelease03GetsOnlyOperationsThatItKnows() {
    Set<String> unknown =
        Set.of(
            "delex",
            "delifeq",
            "getdel",
            "ltrim",
            "pfdebug",
            "pfmerge",
            "set",
            "spop",
            "xtrim",
            "zremrangebylex",
            "zremrangebyrank",
            "zremrangebyscore");
    Random random = new Random(0);
    RandomRequests requests = new RandomRequests(random, RandomRequests.MODULE_REQUESTS);
    RecordingRegion origin = region(1, requests);
    origin.groupVersion = FeatureVersion.EXTENSIONS;
    for (int i = 0; i < 2500; i++) {
      step(origin, requests, random);
    }
    List<Operation> operations = origin.take();
    for (Operation operation : operations) {
      boolean isKnown = operation.isPut() || !unknown.contains(operation.command().text(0));
      assertTrue(isKnown, operation::toString);
    }
    RecordingRegion peer = region(2, requests);
    peer.apply(operations);
    assertEquals(origin.data(origin.shard.nowMs()), peer.data(origin.shard.nowMs()));
  }

  /** Here operations meet other values than where they were made, as they do in a conflict. */
  @Test
  void mergedOperationsGiveOneResultWhateverTheLimitsAndTheMomentsOfExpiry() {
    for (long seed = 0; seed < Long.getLong("seeds", 2); seed++) {
      Random random = new Random(seed);
      RandomRequests requests = new RandomRequests(random, RandomRequests.MODULE_REQUESTS);
      List<Operation> operations = new ArrayList<>();
      for (int id = 1; id <= 2; id++) {
        RecordingRegion origin = region(id, requests);
        for (int i = 0; i < 1200; i++) {
          step(origin, requests, random);
        }
        operations.addAll(origin.take());
      }
      operations.sort(Comparator.comparing(Operation::stamp));
      RecordingRegion eager = region(3, requests);
      RecordingRegion lazy = region(4, requests);
      for (Operation operation : operations) {
        long timeMs = operation.stamp().ms();
        eager.expire(timeMs);
        if (random.nextInt(20) == 0) {
          assertEquals(eager.data(timeMs), lazy.data(timeMs), "seed " + seed);
        }
        eager.apply(List.of(operation));
        lazy.apply(List.of(operation));
      }
      lazy.checkReplica();
    }
  }

  private static RecordingRegion region(int id, RandomRequests requests) {
    RecordingRegion region = new RecordingRegion(id, 1_000_000);
    requests.drawLimits(region.shard.limits());
    return region;
  }

  private static String step(RecordingRegion region, RandomRequests requests, Random random) {
    List<String> request = requests.next(region.shard::dump);
    region.shard.run(TestShard.args(request));
    if (random.nextInt(10) == 0) {
      region.shard.advance(random.nextInt(5));
      region.shard.commit();
    }
    return Words.join(request);
  }
}
