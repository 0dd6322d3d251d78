package io.engramdb.node.server;

import static io.engramdb.node.server.SearchReplies.strings;
import static io.engramdb.node.server.SearchReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Bytes;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** FT.HYBRID on three shards equals a brute-force fusion under updates, failovers and moves. */
@NullMarked
@Tag("long")
class HybridFaultsTest {
  private static final long SEED = Seeds.or(1);
  private static final int KEYS = 120;
  private static final int WINDOW = 15;

  /** Its text score is stored, because the other scorers depend on a shard's word statistics. */
  private record Document(String word, double score, String vector) {
    double distance(String to) {
      return Math.pow(vector.charAt(0) - to.charAt(0), 2)
          + Math.pow(vector.charAt(1) - to.charAt(1), 2);
    }
  }

  private final Random random = new Random(SEED);
  private final Map<String, Document> documents = new TreeMap<>();

  @Test
  void everyAnswerEqualsTheModel(@TempDir Path root) throws Exception {
    try (SearchCluster cluster = new SearchCluster(root)) {
      cluster.start();
      cluster.nodes.awaitLatestVersion();
      SearchCluster.Client client = cluster.new Client(SEED);
      client.read(
          command(
              "FT.CREATE i SCORE_FIELD s SCHEMA t TEXT"
                  + " v VECTOR HNSW 6 TYPE UINT8 DIM 2 DISTANCE_METRIC L2"));
      while (documents.size() < KEYS / 2) {
        update(client);
      }
      FutureTask<?> faults = new FutureTask<>(() -> disturb(cluster));
      Thread.ofPlatform().daemon().start(faults);
      int checks = 0;
      for (; !faults.isDone(); checks++) {
        update(client);
        compare(client, checks % 2 == 0);
      }
      faults.get();
      compare(client, true);
      System.out.println(checks + " answers checked during the faults");
    }
  }

  private static boolean disturb(SearchCluster cluster) throws Exception {
    cluster.kill(1);
    cluster.moveSlots(new Random(SEED));
    cluster.handOver(0);
    cluster.kill(2);
    return true;
  }

  private void update(SearchCluster.Client client) throws Exception {
    String key = "d:" + random.nextInt(KEYS);
    if (random.nextInt(5) == 0) {
      client.write(words("DEL", key));
      documents.remove(key);
      return;
    }
    var document = new Document(word(), (1 + random.nextInt(1024)) / 1024.0, vector());
    client.write(words("HSET", key, "t", document.word, "s", document.score, "v", document.vector));
    documents.put(key, document);
  }

  private void compare(SearchCluster.Client client, boolean byRank) throws IOException {
    String word = word();
    String vector = vector();
    Map<String, Double> expected = new HashMap<>();
    List<String> byText = first(each -> each.word.equals(word), each -> -each.score);
    for (int rank = 1; rank <= byText.size(); rank++) {
      String key = byText.get(rank - 1);
      expected.put(key, byRank ? 1.0 / (60 + rank) : 0.3 * documents.get(key).score);
    }
    List<String> byVector = first(_ -> true, each -> each.distance(vector));
    for (int rank = 1; rank <= byVector.size(); rank++) {
      String key = byVector.get(rank - 1);
      double share = byRank ? 1.0 / (60 + rank) : 0.7 / (1 + documents.get(key).distance(vector));
      expected.merge(key, share, Double::sum);
    }

    String request =
        "FT.HYBRID i SEARCH %s SCORER DOCSCORE VSIM @v %s KNN 2 K %s COMBINE %s 2 WINDOW %s LIMIT 0 99"
            .formatted(word, vector, WINDOW, byRank ? "RRF" : "LINEAR", WINDOW);
    List<String> reply = strings(client.read(command(request)));
    double previous = Double.MAX_VALUE;
    for (int at = reply.indexOf("__key"); at + 3 < reply.size(); at += 4) {
      double score = Double.parseDouble(reply.get(at + 3));
      Double wanted = expected.remove(reply.get(at + 1));
      assertEquals(wanted == null ? -1 : wanted, score, 1e-9, request + ": " + reply.get(at + 1));
      assertEquals(Math.min(previous, score), score, "the order of " + request);
      previous = score;
    }
    assertEquals(Map.of(), expected, request);
  }

  /** Ties are in the order of the keys, the shorter ones first. */
  private List<String> first(Predicate<Document> matches, ToDoubleFunction<Document> order) {
    return documents.keySet().stream()
        .filter(key -> matches.test(documents.get(key)))
        .sorted(Comparator.comparingInt(String::length))
        .sorted(Comparator.comparingDouble(key -> order.applyAsDouble(documents.get(key))))
        .limit(WINDOW)
        .toList();
  }

  private String word() {
    return "w" + random.nextInt(3);
  }

  private String vector() {
    return "" + (char) ('A' + random.nextInt(26)) + (char) ('A' + random.nextInt(26));
  }

  private static List<Bytes> command(String text) {
    return words((Object[]) text.split(" "));
  }
}
