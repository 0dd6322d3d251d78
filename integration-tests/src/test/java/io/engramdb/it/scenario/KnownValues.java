package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Recognizable data of every kind, in both halves of the slots. */
@NullMarked
final class KnownValues {
  static final List<String> KINDS =
      List.of("key", "string", "json", "text", "vector", "number", "script", "function", "stream");

  private static final List<String> TAGS = List.of("{a}", "{b}");

  /** Enough for RocksDB to write tables. */
  private static final FlashData FILLER = new FlashData(4096);

  private static final int FILLER_KEYS = FILLER.countIn(8 << 20);

  /** A slot move spools a stream of this size. Few entries, because each XADD spills all. */
  private static final int STREAM_ENTRIES = 8;

  private static final FlashData ENTRIES = new FlashData(512 << 10);

  private final Map<String, String> byKind = new TreeMap<>();

  /** Random letters, so that compression cannot hide a value from the search. */
  KnownValues() {
    Random random = new Random(1);
    for (String kind : KINDS) {
      StringBuilder letters = new StringBuilder();
      random.ints(48, 'a', 'z' + 1).forEach(letters::appendCodePoint);
      byKind.put(kind, letters.toString());
    }
    // Twelve floats of ordinary size.
    byKind.put("vector", of("vector").replaceAll("(...).", "$1?"));
    // A saved graph holds only hashes and links of the vectors, after this header.
    byKind.put("graph", "engram-hnsw");
  }

  Map<String, String> byKind() {
    return byKind;
  }

  private String of(String kind) {
    return byKind.getOrDefault(kind, "");
  }

  void write(RespClient client) throws IOException {
    run(
        client,
        ("FT.CREATE docs PREFIX 1 doc: SCHEMA t TEXT n NUMERIC"
                + " v VECTOR HNSW 6 TYPE FLOAT32 DIM 12 DISTANCE_METRIC L2")
            .split(" ", -1));
    run(client, "SCRIPT", "LOAD", "return '" + of("script") + "'");
    run(
        client,
        "FUNCTION",
        "LOAD",
        "#!lua name=lib\nredis.register_function('f', function() return '%s' end)"
            .formatted(of("function")));
    for (String tag : TAGS) {
      run(client, "SET", tag + of("key"), of("string"));
      run(client, "JSON.SET", tag + "json", "$", "{\"a\":\"" + of("json") + "\"}");
      run(client, "HSET", "doc:" + tag, "t", of("text"), "v", of("vector"));
      // An indexing failure, which the server logs.
      run(client, "HSET", "doc:" + tag + of("key"), "n", of("number"));
      FlashData.pipeline(
          client,
          0,
          STREAM_ENTRIES,
          i -> List.of("XADD", tag + "stream", "*", "f", of("stream") + ENTRIES.value(i)),
          (reply, _) -> assertFalse(reply.isError(), reply::toString));
    }
    FILLER.write(client, 0, FILLER_KEYS);
  }

  void verify(RespClient client) throws IOException {
    for (String tag : TAGS) {
      assertEquals(of("string"), run(client, "GET", tag + of("key")).text());
      assertTrue(run(client, "JSON.GET", tag + "json").text().contains(of("json")));
      assertEquals(STREAM_ENTRIES, run(client, "XLEN", tag + "stream").number());
    }
    assertEquals(of("function"), run(client, "FCALL", "f", "0").text());
    Reply nearest =
        run(
            client,
            "FT.SEARCH",
            "docs",
            "*=>[KNN 2 @v $v]",
            "PARAMS",
            "2",
            "v",
            of("vector"),
            "DIALECT",
            "2");
    assertEquals(TAGS.size(), nearest.items().getFirst().number());
    FILLER.verify(client, 0, FILLER_KEYS);
  }

  private static Reply run(RespClient client, String... command) throws IOException {
    Reply reply = client.call(command);
    assertFalse(reply.isError(), () -> command[0] + ": " + reply);
    return reply;
  }
}
