package io.engramdb.node.server;

import static io.engramdb.node.server.SearchReplies.strings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.net.RespSocket;
import io.engramdb.node.timeseries.SeriesWorkload;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Seeded commands on time series, sketches, vector sets and arrays. Every reply must equal that of
 * a reference node, which has no faults. Replies about series must also agree with their model.
 */
@NullMarked
final class DataTypesWorkload {
  /** The hash tags of all keys. They include those that {@link SeriesWorkload} uses. */
  static final List<String> TAGS = IntStream.range(0, 6).mapToObj(i -> "{s" + i + "}").toList();

  static final String LARGE_TAG = TAGS.getFirst();
  static final int LARGE_SAMPLES = 70_000;
  private static final int LARGE_DIMENSIONS = 16;
  private static final int LARGE_VECTORS = 300;
  private static final int LARGE_ELEMENTS = 12_000;
  private static final int BATCH = 500;

  /** A top-k list whose decay the server draws, so the reference cannot have it. */
  private static final String DRAWN = LARGE_TAG + "drawn";

  private static final String DRAWN_QUERY = "TOPK.LIST " + DRAWN + " WITHCOUNT";

  private static final List<String> QUERIES =
      List.of(
          "CF.DEBUG %scuckoo",
          "CF.MEXISTS %scuckoo i1 i2 i3 i4 i5 i6 i7 i8",
          "CMS.QUERY %scounts i1 i2 i3 i4",
          "TOPK.LIST %stop WITHCOUNT",
          "TDIGEST.QUANTILE %sdigest 0 0.1 0.5 0.99",
          "VSIM %svectors VALUES 6 1 2 3 4 5 6 WITHSCORES WITHATTRIBS",
          "ARSCAN %sarray 0 18446744073709551614",
          "ARLASTITEMS %sring 20");

  private final Random random;
  private final RespSocket reference;
  private final SeriesWorkload series;
  private RespSocket server;
  private String drawnAnswer = "";
  private int largeSamples;

  DataTypesWorkload(long seed, RespSocket reference, RespSocket server) {
    random = new Random(seed);
    this.reference = reference;
    this.server = server;
    series = new SeriesWorkload(seed, this::ask);
  }

  /** Continues on another connection, which must reach the same data. */
  void use(RespSocket connection) {
    server = connection;
  }

  private String ask(String request) throws IOException {
    String reply = server.ask(request);
    assertEquals(reference.ask(request), reply, request);
    return reply;
  }

  private void run(String request) throws IOException {
    String reply = ask(request);
    assertFalse(reply.startsWith("-"), () -> request + ": " + reply);
  }

  void createKeys() throws IOException {
    for (String tag : TAGS) {
      if (tag.equals(TAGS.get(1))) {
        series.createSourceWithRetention();
      } else {
        series.createSeries();
      }
      run("CF.RESERVE " + tag + "cuckoo 32 EXPANSION 2");
      run("CMS.INITBYDIM " + tag + "counts 20 3");
      run("CMS.INITBYDIM " + tag + "merged 20 3");
      run("TOPK.RESERVE " + tag + "top 5");
      run("TDIGEST.CREATE " + tag + "digest COMPRESSION 10");
    }
    assertEquals("+OK|", server.ask("TOPK.RESERVE " + DRAWN + " 5"));
    addToDrawn();
  }

  /**
   * Adds a series with a rule, a vector set and an array, each above the 1 MiB that moves whole.
   */
  void createLargeKeys() throws IOException {
    String samples = LARGE_TAG + "samples";
    run("TS.CREATE " + samples + " UNCOMPRESSED LABELS size large");
    run("TS.CREATE " + samples + ":spread LABELS size small");
    while (largeSamples < LARGE_SAMPLES) {
      addLargeSamples(2 * BATCH);
    }
    run("TS.CREATERULE " + samples + " " + samples + ":spread AGGREGATION var.s 150");
    for (int i = 0; i < LARGE_VECTORS; i++) {
      addLargeVector(i);
    }
    for (int index = 0; index < LARGE_ELEMENTS; index += BATCH) {
      setLargeElements(index, BATCH);
    }
  }

  private void addLargeSamples(int count) throws IOException {
    run(
        "TS.MADD"
            + words(
                count, _ -> LARGE_TAG + "samples " + largeSamples++ + " " + random.nextDouble()));
  }

  private void addLargeVector(int number) throws IOException {
    String element = " e" + number + " SETATTR '{\"text\":\"" + item().repeat(1500) + "\"}'";
    run("VADD " + LARGE_TAG + "embeddings" + vector(LARGE_DIMENSIONS) + element);
  }

  private void setLargeElements(int index, int count) throws IOException {
    run("ARSET " + LARGE_TAG + "lines " + index + words(count, _ -> item() + "-".repeat(100)));
  }

  void steps(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      series.step();
      String tag = TAGS.get(random.nextInt(TAGS.size()));
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> run(sketchWrite(tag));
        case 3, 4 -> run(vectorWrite(tag));
        case 5 -> run(arrayWrite(tag));
        case 6 -> addToDrawn();
        default -> editLargeKeys();
      }
    }
  }

  private String sketchWrite(String tag) {
    int count = random.nextInt(1, 30);
    return switch (random.nextInt(7)) {
      case 0 -> "CF.INSERT " + tag + "cuckoo ITEMS" + words(count, _ -> item());
      case 1 -> "CF.DEL " + tag + "cuckoo " + item();
      case 2 -> "CMS.INCRBY " + tag + "counts" + increments(count);
      case 3 -> "CMS.MERGE %smerged 1 %scounts WEIGHTS %s".formatted(tag, tag, count);
      case 4 -> "TOPK.INCRBY " + tag + "top SEED " + count + " ITEMS" + increments(count);
      case 5 -> "TDIGEST.ADD " + tag + "digest" + words(3 * count, _ -> random.nextGaussian());
      default -> "TDIGEST.MERGE " + tag + "digests 1 " + tag + "digest";
    };
  }

  private String vectorWrite(String tag) {
    String key = tag + "vectors";
    String element = " e" + random.nextInt(20);
    String shape = List.of(" Q8", " BIN", " NOQUANT").get(TAGS.indexOf(tag) % 3);
    String reduction = TAGS.indexOf(tag) < 3 ? "" : " REDUCE 4";
    return switch (random.nextInt(5)) {
      case 0 -> "VREM " + key + element;
      case 1 -> "VSETATTR " + key + element + " '{\"n\":" + random.nextInt(9) + "}'";
      default -> "VADD " + key + reduction + vector(6) + element + shape;
    };
  }

  private String arrayWrite(String tag) {
    long index = random.nextLong(random.nextInt(4) == 0 ? Long.MAX_VALUE : 100);
    String values =
        words(random.nextInt(1, 9), i -> i % 2 == 0 ? item() : random.nextInt(99) / 2.0);
    return switch (random.nextInt(4)) {
      case 0 -> "ARSET " + tag + "array " + index + values;
      case 1 -> "ARINSERT " + tag + "array" + values;
      case 2 -> "ARDELRANGE " + tag + "array " + index + " " + index / 2;
      default -> "ARRING " + tag + "ring " + random.nextInt(10, 13) + values;
    };
  }

  private void addToDrawn() throws IOException {
    assertEquals("*20|", server.ask("TOPK.ADD " + DRAWN + words(20, _ -> item())).substring(0, 4));
    drawnAnswer = server.ask(DRAWN_QUERY);
  }

  private void editLargeKeys() throws IOException {
    if (largeSamples > 0) {
      addLargeSamples(random.nextInt(1, 200));
      addLargeVector(random.nextInt(2 * LARGE_VECTORS));
      setLargeElements(random.nextInt(2 * LARGE_ELEMENTS), 3);
    }
  }

  private String item() {
    return "i" + random.nextInt(60);
  }

  private String increments(int count) {
    return words(count, _ -> item() + " " + random.nextInt(1, 50));
  }

  private String vector(int dimensions) {
    return " VALUES " + dimensions + words(dimensions, _ -> random.nextInt(-99, 100));
  }

  /** Puts a space before each word. */
  private static String words(int count, IntFunction<?> word) {
    return IntStream.range(0, count)
        .mapToObj(i -> " " + word.apply(i))
        .collect(Collectors.joining());
  }

  /** Compares the answers about all keys, and their digests on the primaries of all shards. */
  void check(List<RespSocket> primaries) throws IOException {
    series.checkAll();
    for (String tag : TAGS) {
      for (String query : QUERIES) {
        run(query.formatted(tag));
      }
    }
    run("TS.MRANGE - + LATEST AGGREGATION sum 10000 FILTER size=(small,large)");
    run("VSIM " + LARGE_TAG + "embeddings" + vector(LARGE_DIMENSIONS) + " WITHSCORES");
    run("ARGREP " + LARGE_TAG + "lines - + MATCH i59");
    assertEquals(drawnAnswer, server.ask(DRAWN_QUERY));

    Map<String, String> found = new HashMap<>();
    for (RespSocket primary : primaries) {
      digests(primary)
          .forEach((key, digest) -> found.merge(key, digest, (_, _) -> "on two shards"));
    }
    found.remove(DRAWN);
    assertSameDigests(digests(reference), found, "the primaries");
  }

  /** The digest of each key of one node. */
  static Map<String, String> digests(RespSocket node) throws IOException {
    Map<String, String> digests = new HashMap<>();
    for (String key : strings(node.ask("KEYS *"))) {
      String digest = node.ask("DEBUG DIGEST-VALUE " + key);
      assertEquals("*1|+", digest.substring(0, 4), digest);
      digests.put(key, digest);
    }
    return digests;
  }

  /** Reports only the keys that differ. */
  static void assertSameDigests(
      Map<String, String> expected, Map<String, String> actual, String holder) {
    Map<String, String> missing = new TreeMap<>(expected);
    Map<String, String> unexpected = new TreeMap<>(actual);
    missing.entrySet().removeAll(actual.entrySet());
    unexpected.entrySet().removeAll(expected.entrySet());
    assertEquals(missing, unexpected, holder);
  }
}
