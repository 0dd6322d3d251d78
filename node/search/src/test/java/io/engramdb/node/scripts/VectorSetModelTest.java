package io.engramdb.node.scripts;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Random edits and queries against a map that is searched by brute force. */
@NullMarked
class VectorSetModelTest {
  private static final int COUNT = 10;
  private static final int QUERIES = 20;

  private final VectorShard set = new VectorShard();
  private final Random random = set.random;
  private final TreeMap<String, int[]> vectors = new TreeMap<>();
  private final Map<String, Integer> tags = new HashMap<>();
  private String quantization = "Q8";
  private int dimensions;

  /** Small enough that these sets are walked and not scanned. */
  private int ef;

  @Test
  void answersAsTheModel() {
    dimensions = 8;
    ef = 16;
    exercise(900);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"Q8, 20", "NOQUANT, 20", "BIN, 9", "BIN, 32"})
  void answersAsTheModelAtScale(String option, int dimensionCount) {
    quantization = option;
    dimensions = dimensionCount;
    ef = 64;
    exercise(5000);
  }

  private void exercise(int names) {
    edit(2 * names, names, 0);
    check();
    // Most elements are removed or get another vector, and the shard has no time to repair that.
    edit(2 * names, names, 35);
    check();
    set.shard.cycle();
    assertFalse(set.value("k").needsUpkeep());
    check();

    String digest = set.digest("k");
    set.restore("k", set.shard.dump("k"));
    assertEquals(digest, set.digest("k"));
    check();
    // Each addition also links one of the restored elements.
    edit(names * 3 / 4, names, 20);
    assertTrue(set.value("k").needsUpkeep());
    check();
    set.shard.cycle();
    assertFalse(set.value("k").needsUpkeep());
    check();
    assertEquals(KeyspaceText.of(set.shard.keyspaces()), KeyspaceText.of(set.shard.replayed()));
  }

  private void edit(int steps, int names, int removalPercent) {
    for (int step = 0; step < steps; step++) {
      String name = "e" + random.nextInt(names);
      boolean exists = vectors.containsKey(name);
      int tag = random.nextInt(100);
      if (random.nextInt(100) < removalPercent) {
        assertEquals(exists ? "1" : "0", set.run("VREM k " + name).text());
        vectors.remove(name);
        tags.remove(name);
      } else if (exists && random.nextInt(10) == 0) {
        set.run("VSETATTR k " + name + " {\"tag\":" + tag + "}");
        tags.put(name, tag);
      } else {
        add(name, exists && random.nextBoolean() ? null : tag);
      }
    }
    set.shard.commit();
  }

  /** Every tenth vector is that of another element. */
  private void add(String name, @Nullable Integer tag) {
    Map.Entry<String, int[]> other = vectors.higherEntry(name);
    int[] vector =
        other != null && random.nextInt(10) == 0 ? other.getValue() : set.vector(dimensions);
    String request = "VADD k " + VectorShard.values(vector) + " " + name + " " + quantization;
    Reply reply = set.run(request + (tag == null ? "" : " SETATTR {\"tag\":" + tag + "}"));
    assertEquals(vectors.put(name, vector) == null ? "1" : "0", reply.text());
    if (tag != null) {
      tags.put(name, tag);
    }
  }

  private void check() {
    assertEquals(List.copyOf(vectors.keySet()), set.texts("VRANGE k - +"));
    String start = "e" + random.nextInt(999);
    assertEquals(
        vectors.tailMap(start, false).keySet().stream().limit(40).toList(),
        set.texts("VRANGE k (" + start + " + 40"));
    Set<String> sample = new HashSet<>(set.texts("VRANDMEMBER k 300"));
    assertTrue(sample.size() == 300 && vectors.keySet().containsAll(sample));
    for (int tagLimit : new int[] {100, 50, 1}) {
      int found = 0;
      int wanted = 0;
      for (int i = 0; i < QUERIES; i++) {
        int[] query = set.vector(dimensions);
        List<Double> exact = search(query, tagLimit, "TRUTH");
        checkExact(query, tagLimit, exact);
        List<Double> walked = search(query, tagLimit, "EF " + ef);
        assertEquals(exact.size(), walked.size());
        found += (int) walked.stream().filter(score -> score >= exact.getLast()).count();
        wanted += exact.size();
      }
      assertTrue(found >= 0.95 * wanted, found + " of " + wanted + " below " + tagLimit);
    }
  }

  private void checkExact(int[] query, int tagLimit, List<Double> scores) {
    double[] ascending =
        vectors.keySet().stream()
            .filter(name -> requireNonNull(tags.get(name)) < tagLimit)
            .mapToDouble(name -> score(query, name))
            .sorted()
            .toArray();
    assertEquals(Math.min(COUNT, ascending.length), scores.size());
    for (int rank = 0; rank < scores.size(); rank++) {
      assertEquals(ascending[ascending.length - 1 - rank], scores.get(rank), tolerance());
    }
  }

  /** Returns the scores, after checking that they belong to distinct elements that match. */
  private List<Double> search(int[] query, int tagLimit, String options) {
    String filter = tagLimit < 100 ? " FILTER .tag<" + tagLimit : "";
    List<String> reply =
        set.texts("VSIM k " + VectorShard.values(query) + " WITHSCORES " + options + filter);
    Set<String> names = new HashSet<>();
    List<Double> scores = new ArrayList<>();
    for (int at = 0; at < reply.size(); at += 2) {
      String name = reply.get(at);
      scores.add(Double.parseDouble(reply.get(at + 1)));
      assertTrue(names.add(name) && tags.getOrDefault(name, tagLimit) < tagLimit, name);
      assertEquals(score(query, name), scores.getLast(), tolerance());
    }
    assertEquals(scores.stream().sorted(Comparator.reverseOrder()).toList(), scores);
    return scores;
  }

  private double tolerance() {
    return quantization.equals("Q8") ? 0.01 : 1e-6;
  }

  private double score(int[] query, String name) {
    int[] vector = requireNonNull(vectors.get(name));
    return (1 + dot(query, vector) / Math.sqrt(dot(query, query) * dot(vector, vector))) / 2;
  }

  private double dot(int[] a, int[] b) {
    boolean signsOnly = quantization.equals("BIN");
    double sum = 0;
    for (int i = 0; i < a.length; i++) {
      sum += signsOnly ? Integer.signum(a[i] * b[i]) : a[i] * b[i];
    }
    return sum;
  }
}
