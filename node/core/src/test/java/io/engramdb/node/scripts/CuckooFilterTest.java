package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.sketch.cuckoo.CuckooFeature;
import io.engramdb.node.sketch.cuckoo.CuckooParameters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Cuckoo filters beyond the command scripts: a model, the limits and damaged input. */
@NullMarked
class CuckooFilterTest {
  private final SketchShard node = new SketchShard();
  private final Random random = node.random;

  @Test
  void anItemIsFoundUntilItIsDeleted() throws IOException {
    CuckooParameters.of(node.shard.limits()).cuckooMaxFilters = 1000;
    for (int round = 0; round < 24; round++) {
      node.run("DEL k");
      node.ok(
          "CF.RESERVE k",
          List.of(
              8 << random.nextInt(4),
              "BUCKETSIZE",
              1 + random.nextInt(4),
              "MAXITERATIONS",
              1 + random.nextInt(30),
              "EXPANSION",
              round % 2));
      List<String> model = new ArrayList<>();
      for (int step = 0; step < 40; step++) {
        change(model);
        if (!model.isEmpty()) {
          assertFalse(node.run("CF.MEXISTS k", model).toString().contains(":0"));
        }
        assertTrue(node.run("CF.DEBUG k").text().contains(" items:" + model.size() + " "));
      }
      node.assertStoredFormsAgree();
      node.shard.commit();
    }
    node.assertReplicaAgrees();
  }

  private void change(List<String> model) {
    int choice = random.nextInt(10);
    if (choice == 0) {
      node.ok("CF.COMPACT k");
    } else if (choice < 5 && !model.isEmpty()) {
      assertEquals(
          ":1", node.run("CF.DEL k " + model.remove(random.nextInt(model.size()))).toString());
    } else {
      List<String> items = SketchShard.words(1 + random.nextInt(8), _ -> "i" + random.nextInt(300));
      double[] added =
          node.numbers(choice == 9 ? "CF.INSERTNX k ITEMS" : "CF.INSERT k ITEMS", items);
      IntStream.range(0, added.length)
          .filter(i -> added[i] == 1)
          .forEach(i -> model.add(items.get(i)));
    }
  }

  @Test
  void oneRequestAddsLikeMany() {
    List<String> items = SketchShard.words(400, _ -> "i" + random.nextInt(200));
    node.ok("CF.RESERVE k 64 EXPANSION 2");
    node.ok("CF.RESERVE single 64 EXPANSION 2");
    node.run("CF.INSERT k ITEMS", items);
    items.forEach(item -> node.run("CF.ADD single " + item));
    assertEquals(node.shard.dump("single"), node.shard.dump("k"));
  }

  @Test
  void falsePositivesStayWithinTheirBound() {
    node.ok("CF.RESERVE k 8192");
    node.run("CF.INSERT k ITEMS", SketchShard.words(4096, i -> "in" + i));
    double found =
        Arrays.stream(node.numbers("CF.MEXISTS k", SketchShard.words(10_000, i -> "out" + i)))
            .sum();
    // Half of an item's four slots are used, and each matches one time in 255.
    assertEquals(10_000 * 2 / 255.0, found, 40);
  }

  @Test
  void aLongRequestChangesNothing() {
    node.ok("CF.RESERVE k 510 BUCKETSIZE 255 MAXITERATIONS 65535 EXPANSION 0");
    node.assertRefused(
        SketchShard.TOO_LONG, "CF.INSERT k ITEMS", SketchShard.words(999, i -> "i" + i));
  }

  @Test
  void withoutRoomForTheNextTableNothingChanges() {
    List<String> duplicates = Collections.nCopies(5, "dup");
    node.ok("CF.RESERVE k 32768 EXPANSION 32768");
    node.assertRefused("ERR the value would be larger", "CF.INSERT k ITEMS", duplicates);
    node.run("DEL k");
    node.ok("CF.RESERVE k 128 EXPANSION 32768");
    MemoryBudget budget = node.shard.budget();
    long taken = budget.availableBytes() - (1 << 20);
    budget.track(MemoryBudget.Use.TEMPORARY, () -> taken);
    node.assertRefused("OOM", "CF.INSERT k ITEMS", duplicates);
  }

  @Test
  void aSourceIsFollowedPastTheConfiguredLimit() {
    node.shard.follow(true);
    CuckooParameters.of(node.shard.limits()).cuckooMaxFilters = 1;
    assertNull(node.shard.replicate("CF.ADD", "k", "a"));
    assertNull(node.shard.replicate("CF.ADD", "k", "b"));
    assertEquals("[:1 :1]", node.run("CF.MEXISTS k a b").toString());
  }

  @Test
  void chunksThatASourceOmitsCauseAWarning() throws IOException {
    List<String> warnings = new ArrayList<>();
    Feature.SourceModules source =
        new Feature.SourceModules() {
          @Override
          public boolean contains(String name) {
            return true;
          }

          @Override
          public void warn(String message) {
            warnings.add(message);
          }
        };
    byte[][] words =
        Stream.of("cf.loadchunk", "seen", "1", "header")
            .map(word -> word.getBytes(ISO_8859_1))
            .toArray(byte[][]::new);
    assertEquals(List.of(), new CuckooFeature().translateReplicated(words, source));
    assertTrue(warnings.getFirst().contains("seen"), warnings::toString);
  }

  @Test
  void damagedPayloadsAreRefusedOrUsable() throws IOException {
    new PayloadFuzz()
        .from("CF.RESERVE k 4 EXPANSION 2", "CF.INSERT k ITEMS a b c d e f g")
        .from("CF.RESERVE k 16 EXPANSION 0", "CF.ADD k a")
        .check("CF.INSERT k ITEMS x y", "CF.DEL k a", "CF.COMPACT k", "CF.SCANDUMP k 0");
  }
}
