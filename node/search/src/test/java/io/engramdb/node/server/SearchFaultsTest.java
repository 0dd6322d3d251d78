package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.SearchReplies.documents;
import static io.engramdb.node.server.SearchReplies.strings;
import static io.engramdb.node.server.SearchReplies.total;
import static io.engramdb.node.server.SearchReplies.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.search.index.BruteForce;
import io.engramdb.node.search.index.RandomSearches;
import io.engramdb.node.search.index.SampleDocument;
import io.engramdb.node.search.index.SampleSearch;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three shards answer like brute force through every node and endpoint, under updates, expiry,
 * failovers and slot moves. Takes {@code -Dengram.test.rounds=N} and {@code -Dseed=N}.
 */
@NullMarked
@Tag("long")
class SearchFaultsTest {
  private static final int ROUNDS = Integer.getInteger("engram.test.rounds", 4);
  private static final long SEED = Seeds.or(1);
  private static final int KEYS = 200;
  private static final int MOVES_PER_ROUND = 4;

  /** How many of the newest entries a reader lists. */
  private static final int WINDOW = 300;

  @TempDir Path root;
  private final Random faults = new Random(SEED);
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicInteger checks = new AtomicInteger();
  private final AtomicBoolean running = new AtomicBoolean(true);

  @Test
  void everyAnswerIsCompleteAndCurrent() throws Exception {
    try (SearchCluster cluster = new SearchCluster(root)) {
      cluster.start();
      checkReplicas(cluster);
      List<Model> models =
          List.of(new Model(cluster, KeyType.HASH), new Model(cluster, KeyType.JSON));
      cluster.new Client(0)
          .read(words((Object[]) "FT.CREATE log PREFIX 1 entry: SCHEMA n NUMERIC".split(" ")));
      runUntilOneEnds(
          List.of(
              () -> append(cluster.new Client(1)),
              () -> readEntries(cluster.new Client(2)),
              () -> readEntries(cluster.new Client(3)),
              () -> compare(models),
              () -> disturb(cluster)));
      System.out.println(checks + " answers checked, " + acknowledged + " entries appended");
      dropWhileSlotsMove(cluster);
    }
  }

  private void runUntilOneEnds(List<Callable<Boolean>> loads) throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      CompletionService<Boolean> ended = new ExecutorCompletionService<>(threads);
      for (Callable<Boolean> load : loads) {
        var _ = ended.submit(load);
      }
      for (int left = loads.size(); left > 0; left--) {
        Future<Boolean> load = ended.take();
        running.set(false);
        load.get();
      }
    }
  }

  private boolean compare(List<Model> models) throws Exception {
    while (running.get()) {
      for (Model model : models) {
        model.step();
      }
    }
    return true;
  }

  private static FutureTask<?> background(Callable<Boolean> work) {
    FutureTask<?> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private boolean disturb(SearchCluster cluster) throws Exception {
    for (int round = 0; round < ROUNDS && running.get(); round++) {
      for (int i = 0; i < MOVES_PER_ROUND; i++) {
        cluster.moveSlots(faults);
      }
      cluster.handOver(faults.nextInt(3));
      cluster.kill(faults.nextInt(3));
    }
    return true;
  }

  /** A replica knows a definition at once, and under READONLY does without its primary. */
  private static void checkReplicas(SearchCluster cluster) throws Exception {
    int primary = cluster.primary(0);
    RespSocket elsewhere = cluster.nodes.endpoint(SearchCluster.NODES - 1);
    RespSocket replica = cluster.nodes.direct((primary + 1) % 3);
    RespSocket linearizable = cluster.nodes.direct((primary + 2) % 3);
    check(linearizable, "CLIENT CONSISTENCY LINEARIZABLE", "+OK|");
    for (int i = 0; i < 5; i++) {
      String count = "FT.SEARCH new" + i + " * LIMIT 0 0";
      check(elsewhere, "FT.CREATE new" + i + " PREFIX 1 {b} SCHEMA n NUMERIC", "+OK|");
      assertEquals(i, total(replica.ask(count)));
      check(elsewhere, "HSET {b}" + i + " n 1", ":1|");
      assertEquals(i + 1, total(linearizable.ask(count)));
    }
    String count = "FT.SEARCH new4 * LIMIT 0 0";
    check(replica, "READONLY", "+OK|");
    Eventually.holds("the replica catches up", () -> total(replica.ask(count)) == 5);
    Semaphore resume = cluster.nodes.node(primary).stall();
    try {
      assertEquals(5, total(replica.ask(count)));
    } finally {
      resume.release();
    }
    for (int i = 0; i < 5; i++) {
      check(replica, "FT.DROPINDEX new" + i + " DD", "+OK|");
    }
    check(elsewhere, "DBSIZE", ":0|");
  }

  private void dropWhileSlotsMove(SearchCluster cluster) throws Exception {
    SearchCluster.Client client = cluster.new Client(4);
    AtomicBoolean dropped = new AtomicBoolean();
    AtomicInteger moves = new AtomicInteger();
    FutureTask<?> mover =
        background(
            () -> {
              for (; !dropped.get(); moves.incrementAndGet()) {
                cluster.moveSlots(faults);
              }
              return true;
            });
    Eventually.holds(
        "slots move",
        () ->
            documents(client.read(words("FT.INFO", "log"))) == acknowledged.get()
                && moves.get() > 0);
    client.read(words("FT.DROPINDEX", "log", "DD"));
    dropped.set(true);
    mover.get();
    check(cluster.nodes.endpoint(0), "KEYS entry:*; FT.INFO log", "*0|-Unknown index name|");
  }

  private boolean append(SearchCluster.Client client) throws Exception {
    while (running.get()) {
      client.write(words("HSET", "entry:" + acknowledged, "n", acknowledged));
      acknowledged.incrementAndGet();
    }
    return true;
  }

  /** Every acknowledged entry is found exactly once. */
  private boolean readEntries(SearchCluster.Client client) throws IOException {
    while (running.get()) {
      int end = acknowledged.get();
      int first = Math.max(0, end - WINDOW);
      String range = String.format(Locale.ROOT, "@n:[%d (%d]", first, end);
      String reply =
          client.read(
              words("FT.SEARCH", "log", range, "NOCONTENT", "SORTBY", "n", "LIMIT", 0, 2 * WINDOW));
      assertEquals(
          IntStream.range(first, end).mapToObj(n -> "entry:" + n).toList(), strings(reply));
      assertEquals(
          end, total(client.read(words("FT.SEARCH", "log", "@n:[0 (" + end + "]", "LIMIT", 0, 0))));
      long counted = documents(client.read(words("FT.INFO", "log")));
      assertTrue(counted >= end && counted <= acknowledged.get() + 1, counted + " after " + end);
      checks.addAndGet(3);
    }
    return true;
  }

  /** One index of random documents. It has a single writer, so its model is exact. */
  private final class Model {
    private final String name;
    private final SearchCluster.Client client;
    private final RandomSearches samples;
    private final Random random;
    private final BruteForce expected = new BruteForce();

    Model(SearchCluster cluster, KeyType type) throws Exception {
      name = type.name();
      long seed = SEED * 31 + name.length() + name.charAt(0);
      client = cluster.new Client(seed);
      samples = new RandomSearches(type, seed);
      random = new Random(-seed);
      List<Bytes> create = new ArrayList<>(words("FT.CREATE"));
      samples.createArguments(name).forEach(word -> create.add(Bytes.utf8(word)));
      client.read(create);
      for (int i = 0; i < KEYS / 2; i++) {
        put(key());
      }
    }

    /** The two models share a prefix, but no key. */
    private String key() {
      return samples.key(KEYS) + name;
    }

    private void put(String key) throws Exception {
      SampleDocument document = samples.document(key);
      for (List<Bytes> command : document.commands()) {
        client.write(command);
      }
      expected.put(document);
    }

    void step() throws Exception {
      String key = key();
      switch (random.nextInt(8)) {
        case 0 -> {
          client.write(words("DEL", key));
          expected.remove(key);
        }
        case 1 -> {
          client.write(words("PEXPIRE", key, 2));
          long dueNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(10);
          Eventually.holds("the key expires", () -> System.nanoTime() - dueNs > 0);
          expected.remove(key);
        }
        default -> put(key);
      }
      assertEquals(
          expected.documents(_ -> true).size(), documents(client.read(words("FT.INFO", name))));
      for (int i = 0; i < 3; i++) {
        search(samples.search());
      }
      checks.addAndGet(7);
    }

    private void search(SampleSearch search) throws IOException {
      String reply = client.read(search.command(name));
      expected.check(search, _ -> true, total(reply), strings(reply));
      List<Bytes> aggregate = new ArrayList<>(words("FT.AGGREGATE", name));
      aggregate.addAll(search.queryArguments());
      aggregate.addAll(words("LOAD", 1, "__key"));
      List<String> keys =
          strings(client.read(aggregate)).stream()
              .filter(text -> text.startsWith(RandomSearches.PREFIX))
              .sorted()
              .toList();
      List<String> matches = expected.matches(search, _ -> true).stream().sorted().toList();
      assertEquals(matches.size(), keys.size(), search::toString);
      if (search.nearest() == null) {
        assertEquals(matches, keys, search::toString);
      }
    }
  }
}
