package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleData.Float64;
import io.engramdb.snapshot.rdb.ModuleData.Int64;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import io.engramdb.snapshot.rdb.RdbKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** T-digests beyond the command scripts: a sorted list as model, the limits and damaged input. */
@NullMarked
class TDigestTest {
  private final SketchShard node = new SketchShard();
  private final Random random = node.random;

  private double ask(String query, Object argument) {
    return node.numbers("TDIGEST." + query + " k", List.of(argument))[0];
  }

  @Test
  void aDigestBelowItsCapacityIsExact() throws IOException {
    node.ok("TDIGEST.CREATE k");
    List<Integer> model = new ArrayList<>();
    while (model.size() < 590) {
      List<Integer> values = random.ints(1 + random.nextInt(15), -40, 40).boxed().toList();
      node.ok("TDIGEST.ADD k", values);
      model.addAll(values);
      Collections.sort(model);
      checkExactAnswers(model);
      node.shard.commit();
    }
    node.assertStoredFormsAgree();
    node.assertReplicaAgrees();
  }

  private void checkExactAnswers(List<Integer> model) {
    int n = model.size();
    int rank = random.nextInt(n);
    assertEquals(model.get(rank).doubleValue(), ask("BYRANK", rank));
    assertEquals(model.get(n - 1 - rank).doubleValue(), ask("BYREVRANK", rank));
    double low = random.nextDouble();
    assertEquals(model.get((int) (low * n)).doubleValue(), ask("QUANTILE", low));
    int value = random.nextInt(model.getFirst(), model.getLast() + 1);
    double below = model.stream().mapToDouble(x -> x < value ? 1 : x == value ? 0.5 : 0).sum();
    assertEquals(below / n, ask("CDF", value));
    assertEquals(Math.floor(below), ask("RANK", value));
    assertEquals(Math.floor(n - below), ask("REVRANK", value));
    double high = random.nextDouble(Math.nextUp(low), 1);
    List<Integer> kept = model.subList((int) (low * n), (int) Math.ceil(high * n));
    assertEquals(
        kept.stream().mapToInt(x -> x).average().orElseThrow(),
        Double.parseDouble(node.run("TDIGEST.TRIMMED_MEAN k", List.of(low, high)).text()));
  }

  @Test
  void estimatesStayNearTheirRanks() throws IOException {
    double[] next = {0};
    for (DoubleSupplier source :
        List.<DoubleSupplier>of(random::nextGaussian, random::nextExponential, () -> next[0]++)) {
      node.run("DEL k other");
      node.ok("TDIGEST.CREATE k");
      node.ok("TDIGEST.CREATE other");
      List<Double> model = new ArrayList<>();
      for (int round = 0; round < 20; round++) {
        List<Double> values = Stream.generate(source::getAsDouble).limit(250).toList();
        node.ok(round % 3 == 0 ? "TDIGEST.ADD other" : "TDIGEST.ADD k", values);
        model.addAll(values);
        node.shard.commit();
      }
      node.ok("TDIGEST.MERGE k 1 other");
      Collections.sort(model);
      String before = node.shard.dump("k");
      for (double quantile : new double[] {0.001, 0.01, 0.1, 0.3, 0.5, 0.7, 0.9, 0.99, 0.999}) {
        double tolerance = 0.001 + 0.1 * quantile * (1 - quantile);
        int found = Collections.binarySearch(model, ask("QUANTILE", quantile));
        assertEquals(quantile, Math.abs(found) / (double) model.size(), tolerance);
        assertEquals(quantile, ask("CDF", model.get((int) (quantile * model.size()))), tolerance);
      }
      assertEquals(before, node.shard.dump("k"));
      node.assertStoredFormsAgree();
    }
    node.assertReplicaAgrees();
  }

  @Test
  void oneRequestAddsLikeMany() {
    List<Integer> values = random.ints(300, 0, 50).boxed().toList();
    node.ok("TDIGEST.CREATE k COMPRESSION 5");
    node.ok("TDIGEST.CREATE single COMPRESSION 5");
    node.ok("TDIGEST.ADD k", values);
    values.forEach(value -> node.ok("TDIGEST.ADD single " + value));
    assertEquals(node.shard.dump("single"), node.shard.dump("k"));
  }

  @Test
  void extremeValuesAndWeightsLeaveAUsableDigest() throws IOException {
    node.ok("TDIGEST.CREATE k COMPRESSION 1");
    for (int doubling = 0; doubling < 49; doubling++) {
      node.ok(
          "TDIGEST.ADD k", random.doubles(6, -1, 1).mapToObj(x -> x * Double.MAX_VALUE).toList());
      node.ok("TDIGEST.MERGE k 1 k");
      assertTrue(Double.isFinite(ask("QUANTILE", random.nextDouble())));
      assertEquals(0.5, ask("CDF", 0), 0.5);
    }
    node.assertRefused("ERR T-Digest: too many observations", "TDIGEST.MERGE k 1 k", List.of());
    node.assertStoredFormsAgree();
    node.assertReplicaAgrees();
  }

  @Test
  void aLongMergeChangesNothing() {
    node.ok("TDIGEST.CREATE k COMPRESSION 100000");
    node.ok("TDIGEST.ADD k", random.ints(2000).boxed().toList());
    node.assertRefused(SketchShard.TOO_LONG, "TDIGEST.MERGE k 999", Collections.nCopies(999, "k"));
  }

  @Test
  void theModulesDigestOfOneValueIsRestoredFromItsMinimum() throws IOException {
    List<Item> items = new ArrayList<>();
    Stream.of(100.0, 7.5, 7.5).map(Float64::new).forEach(items::add);
    Stream.of(610L, 0L, 1L, 0L).map(Int64::new).forEach(items::add);
    Stream.of(0.0, 1.0).map(Float64::new).forEach(items::add);
    ModuleData data = new ModuleData("TDIS-TYPE", 0, items);
    byte[] payload = DumpPayload.encode(11, false, to -> to.module(new RdbKey(), data));
    node.ok("RESTORE k 0", List.of(new String(payload, ISO_8859_1)));
    assertEquals(7.5, ask("QUANTILE", 0.5));
    node.assertStoredFormsAgree();
  }

  @Test
  void damagedPayloadsAreRefusedOrUsable() throws IOException {
    new PayloadFuzz()
        .from("TDIGEST.CREATE k")
        .from("TDIGEST.CREATE k COMPRESSION 1", "TDIGEST.ADD k 0 1 2 3 4 5 6 7 8 9 9 8 7 6 5 4 3")
        .check(
            "TDIGEST.QUANTILE k 0.1 0.5 0.9",
            "TDIGEST.CDF k 0 4.5",
            "TDIGEST.TRIMMED_MEAN k 0.1 0.9",
            "TDIGEST.ADD k -1 5",
            "TDIGEST.MERGE k 2 k k");
  }
}
