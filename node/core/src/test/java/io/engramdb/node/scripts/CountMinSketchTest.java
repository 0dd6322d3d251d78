package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Count-min sketches beyond the command scripts: a model, the limits and damaged input. */
@NullMarked
class CountMinSketchTest {
  private static final int ITEMS = 2000;

  private final SketchShard node = new SketchShard();
  private final Random random = node.random;

  @Test
  void estimatesStayWithinTheirBoundAndMergesAddUp() throws IOException {
    List.of("k", "even", "odd").forEach(key -> node.ok("CMS.INITBYPROB " + key + " 0.01 0.01"));
    long[] model = new long[ITEMS];
    for (int round = 0; round < 100; round++) {
      List<String> pairs = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        int item = random.nextInt(1 + random.nextInt(ITEMS));
        int increment = random.nextInt(50);
        model[item] += increment;
        pairs.addAll(List.of("i" + item, "" + increment));
      }
      node.run("CMS.INCRBY k", pairs);
      node.run(round % 2 == 0 ? "CMS.INCRBY even" : "CMS.INCRBY odd", pairs);
      node.shard.commit();
    }
    double[] estimates = node.numbers("CMS.QUERY k", SketchShard.words(ITEMS, i -> "i" + i));
    double allowed = 0.01 * (double) Arrays.stream(model).sum();
    assertTrue(IntStream.range(0, ITEMS).allMatch(i -> estimates[i] >= model[i]));
    assertTrue(
        IntStream.range(0, ITEMS).filter(i -> estimates[i] > model[i] + allowed).count()
            <= ITEMS / 100);
    node.ok("CMS.MERGE even 2 even odd");
    assertEquals(node.shard.dump("k"), node.shard.dump("even"));
    node.assertStoredFormsAgree();
    node.assertReplicaAgrees();
  }

  @Test
  void longRequestsChangeNothing() {
    node.ok("CMS.INITBYDIM k 1 100000");
    node.assertRefused(SketchShard.TOO_LONG, "CMS.INCRBY k", SketchShard.words(200, i -> i + " 1"));
    node.assertRefused(SketchShard.TOO_LONG, "CMS.QUERY k", List.of("x".repeat(10_000)));
    node.assertRefused(SketchShard.TOO_LONG, "CMS.MERGE k 2000", Collections.nCopies(2000, "k"));
  }

  @Test
  void aSourceIsFollowedPastAnOverflow() {
    node.shard.follow(true);
    assertNull(node.shard.replicate("CMS.INITBYDIM", "k", "50", "3"));
    assertNull(node.shard.replicate("CMS.INCRBY", "k", "x", "9999999999", "y", "1"));
    assertEquals("[:4294967295 :1]", node.run("CMS.QUERY k x y").toString());
  }

  @Test
  void damagedPayloadsAreRefusedOrUsable() throws IOException {
    new PayloadFuzz()
        .from("CMS.INITBYDIM k 4 2", "CMS.INCRBY k a 3 b 9")
        .check("CMS.INCRBY k a 2", "CMS.MERGE k 2 k k", "CMS.QUERY k a z");
  }
}
