package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Top-k lists beyond the command scripts: models, the limits and damaged input. */
@NullMarked
class TopKTest {
  private final SketchShard node = new SketchShard();
  private final Random random = node.random;

  @Test
  void theHeavyItemsAreListedAndNoneIsOverestimated() throws IOException {
    node.ok("TOPK.RESERVE k 5 64 5 0.9");
    long[] model = new long[500];
    for (int round = 0; round < 300; round++) {
      List<String> words = new ArrayList<>();
      boolean weighted = random.nextBoolean();
      for (int i = 0; i < 10; i++) {
        int item = random.nextInt(random.nextBoolean() ? 5 : model.length);
        int increment = weighted ? random.nextInt(6) : 1;
        model[item] += increment;
        words.addAll(weighted ? List.of("i" + item, "" + increment) : List.of("i" + item));
      }
      node.run(weighted ? "TOPK.INCRBY k" : "TOPK.ADD k", words);
      node.shard.commit();
    }
    assertEquals(
        "[\"i0\" \"i1\" \"i2\" \"i3\" \"i4\"]", node.run("TOPK.LIST k").sorted().toString());
    double[] counts = node.numbers("TOPK.COUNT k", SketchShard.words(model.length, i -> "i" + i));
    for (int item = 0; item < model.length; item++) {
      assertTrue(counts[item] <= model[item], "item " + item);
      assertTrue(item >= 5 || counts[item] >= 0.9 * model[item], "item " + item);
    }
    node.assertStoredFormsAgree();
    node.assertReplicaAgrees();
  }

  @Test
  void withoutCollisionsTheListIsExact() {
    node.ok("TOPK.RESERVE k 13 5000 5 0.9");
    int[] model = new int[60];
    for (int step = 0; step < 500; step++) {
      int item = random.nextInt(model.length);
      int increment = 1 + random.nextInt(9);
      model[item] += increment;
      node.run("TOPK.INCRBY k", List.of(item, increment));
    }
    double[] list = node.numbers("TOPK.LIST k WITHCOUNT", List.of());
    int[] ascending = Arrays.stream(model).sorted().toArray();
    for (int rank = 0; rank < 13; rank++) {
      assertEquals(ascending[model.length - 1 - rank], list[2 * rank + 1]);
      assertEquals(model[(int) list[2 * rank]], list[2 * rank + 1]);
    }
  }

  /** The model draws once for each unit, as the module does. */
  @Test
  void anIncrementDecaysACellAsItsUnitsWould() {
    int trials = 1000;
    double expected = 0;
    double actual = 0;
    for (int trial = 0; trial < trials; trial++) {
      int count = 30;
      for (int unit = 0; unit < 100; unit++) {
        count -= random.nextDouble() < Math.pow(0.9, count) ? 1 : 0;
      }
      expected += count;
      node.run("DEL k");
      node.ok("TOPK.RESERVE k 2 1 1 0.9");
      node.run("TOPK.INCRBY k old 30 new 100");
      actual += node.numbers("TOPK.COUNT k old", List.of())[0];
      node.shard.commit();
    }
    assertEquals(expected / trials, actual / trials, 0.6);
  }

  @Test
  void largeIncrementsFinishOrChangeNothing() {
    List<String> pairs = SketchShard.words(1000, i -> i + " 100000");
    for (String decay : List.of("0.9", "1")) {
      node.ok("TOPK.RESERVE " + decay + " 10 8 7 " + decay);
      assertEquals(1000, node.run("TOPK.INCRBY " + decay, pairs).elements().size());
    }
    node.ok("TOPK.RESERVE k 10 8 7 0.99999");
    node.assertRefused(SketchShard.TOO_LONG, "TOPK.INCRBY k", pairs);
    node.run("DEL k");
    node.ok("TOPK.RESERVE k 1 1 20000 0.9");
    node.assertRefused(SketchShard.TOO_LONG, "TOPK.ADD k", pairs);
    node.assertRefused(SketchShard.TOO_LONG, "TOPK.COUNT k", pairs);
  }

  @Test
  void aSourceIsFollowedPastABadIncrement() {
    node.shard.follow(true);
    assertNull(node.shard.replicate("TOPK.RESERVE", "k", "2"));
    assertNull(node.shard.replicate("TOPK.INCRBY", "k", "x", "3", "y", "-1"));
    assertEquals("[\"x\" :3]", node.run("TOPK.LIST k WITHCOUNT").toString());
  }

  @Test
  void damagedPayloadsAreRefusedOrUsable() throws IOException {
    new PayloadFuzz()
        .from("TOPK.RESERVE k 3 2 2 0.9", "TOPK.INCRBY k a 30 long-item 9")
        .check("TOPK.INCRBY k a 2 x 500", "TOPK.LIST k WITHCOUNT", "TOPK.COUNT k a z");
  }
}
