package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.feature.Feature.SourceModules;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A replicated write has the effect that it had on its source, or is refused. */
@NullMarked
class SourceWritesTest {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Source REDIS = new Source("ReJSON", 80800, false);
  private static final Source OLD_REDIS = new Source("ReJSON", 20609, false);
  private static final Source VALKEY = new Source("json", 10002, false);
  private static final Source ENGRAM = new Source("ReJSON", 80800, true);

  JsonShard shard = new JsonShard(Layout.DEFAULT);

  record Source(String module, long release, boolean isEngram) implements SourceModules {
    @Override
    public boolean contains(String name) {
      return module.equals(name);
    }

    @Override
    public long version(String name) {
      return contains(name) ? release : 0;
    }
  }

  /** Returns the error, if any. */
  @Nullable String replicate(Source source, String... write) throws IOException {
    byte[][] words = Arrays.stream(write).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new);
    List<byte[][]> translated = SourceWrites.translate(words, source);
    for (byte[][] each : translated.isEmpty() ? List.<byte[][]>of(words) : translated) {
      if (shard.call(Args.of(each)) instanceof JsonShard.Failure failure) {
        return failure.message();
      }
    }
    return null;
  }

  static @Nullable String stored(Keyspaces keyspaces, String key) {
    return keyspaces.database(0).inspect(key.getBytes(UTF_8)) == null
        ? null
        : JsonShard.document(keyspaces, key).root().toString();
  }

  /** Checks that the log gives the primary's document without a dialect, and returns it. */
  @Nullable String replayed(String key) {
    String document = (String) shard.call("JSON.GET", key);
    assertEquals(document, stored(shard.replay(JsonShard.TINY), key));
    for (byte[] record : shard.log) {
      assertFalse(new String(record, UTF_8).matches("(?s).*=(RedisJSON|valkey-json).*"));
    }
    return document;
  }

  private @Nullable String run(Source source, String document, String write) throws IOException {
    shard = new JsonShard(Layout.DEFAULT);
    shard.call("JSON.SET", "k", "$", document.replace('\'', '"'));
    return replicate(source, ("JSON." + write.replace('\'', '"')).split(" ", -1));
  }

  private void gives(Source source, String document, String write, @Nullable String expected)
      throws IOException {
    assertNull(run(source, document, write), write);
    assertEquals(expected == null ? null : expected.replace('\'', '"'), replayed("k"), write);
  }

  private void refuses(Source source, String document, String write) throws IOException {
    String error = String.valueOf(run(source, document, write));
    assertTrue(error.matches("ERR JSON\\.[A-Z]+ of key 'k': .*cannot be reproduced.*"), error);
    if (!write.startsWith("MSET")) {
      assertEquals(document.replace('\'', '"'), replayed("k"), write);
    }
  }

  /** Each line has writes that succeeded on a real module, and the document that it then had. */
  @Test
  void recordedWritesEndWithTheSourcesDocument() throws IOException {
    List<String> lines;
    try (InputStream in = getClass().getResourceAsStream("/json/source-writes.jsonl")) {
      lines = new String(Objects.requireNonNull(in).readAllBytes(), UTF_8).lines().toList();
    }
    assertTrue(lines.size() > 40);
    for (String line : lines) {
      JsonNode recorded = MAPPER.readTree(line);
      shard = new JsonShard(Layout.DEFAULT);
      Source source = VALKEY.contains(recorded.get("module").asText()) ? VALKEY : REDIS;
      for (JsonNode write : recorded.get("writes")) {
        assertNull(replicate(source, MAPPER.treeToValue(write, String[].class)), line);
      }
      assertEquals(
          MAPPER.readTree(recorded.get("document").asText()),
          MAPPER.readTree(String.valueOf(replayed(recorded.get("key").asText()))),
          line);
    }
  }

  @Test
  void theSameWriteFollowsItsSource() throws IOException {
    gives(REDIS, "{'a':1}", "DEL k a", null);
    gives(VALKEY, "{'a':1}", "DEL k a", "{}");
    gives(ENGRAM, "{'a':1}", "DEL k a", "{}");
    gives(REDIS, "{'é\\n':[1,2]}", "DEL k $.*[-5]", "{'é\\n':[2]}");
    gives(ENGRAM, "[1,2]", "DEL k $[-5]", "[1,2]");
    gives(VALKEY, "'text'", "CLEAR k", "''");
    gives(VALKEY, "'a'", "STRAPPEND k 'b'", "'ab'");
    gives(VALKEY, "[1.5,0.5]", "NUMINCRBY k $[*] 1.5", "[3,2]");
    gives(VALKEY, "[0.5]", "NUMINCRBY k [0] 0.1", "[0.59999999999999998]");
    gives(VALKEY, "[9007199254740993]", "NUMMULTBY k [0] 1", "[9007199254740992]");
    gives(VALKEY, "[9007199254740993]", "NUMINCRBY k [0] 2", "[9007199254740995]");
    gives(VALKEY, "[{'v':null}]", "DEL k $[?(@.v<=null)]", "[{'v':null}]");
    gives(REDIS, "[9007199254740993]", "NUMMULTBY k [0] 1", "[9007199254740993]");
    gives(VALKEY, "{'u':{'v':1}}", "SET k $.u[?(@.v==1)].v 2", "{'u':{'v':2}}");
    gives(VALKEY, "{'u':{'v':1},'w':0}", "DEL k $.u[?(@.v==1)]", "{'w':0}");
    gives(VALKEY, "[{'v':1},{'v':2},{}]", "DEL k $[?(@.v!=1)]", "[{'v':1},{}]");
    gives(REDIS, "[{'v':1},{'v':2},{}]", "DEL k $[?(@.v!=1)]", "[{'v':1}]");
    gives(REDIS, "0", "SET k $ [0.1,0.5] FPHA fp32", "[0.1,0.5]");
    gives(REDIS, "{'a':0}", "MSET k $.a 1 k $.b 2 k $.no.parent 3", "{'a':1,'b':2}");
    gives(ENGRAM, "0", "MSET k $ {} k $.a 1", "{'a':1}");
  }

  @Test
  void unknownResultsAreRefusedWithTheCommandAndTheKey() throws IOException {
    refuses(OLD_REDIS, "[1]", "DEL k $[0]");
    refuses(OLD_REDIS, "[[1],[1,2]]", "DEL k $..[0]");
    refuses(REDIS, "[0,1,2]", "DEL k $[1,1]");
    refuses(REDIS, "0", "SET k $ {'v':[0.1]} FPHA FP16");
    refuses(REDIS, "{}", "MSET k $.a {} k $.a.b 1");
    refuses(REDIS, "{'a':{'a':1}}", "MERGE k $..a {'b':1}");
    refuses(VALKEY, "[{'a':1},{}]", "SET k $[*].a 2");
    refuses(VALKEY, "{}", "SET k $['a/b'] 2");
    refuses(VALKEY, "{'a':1}", "SET k $a 2");
    refuses(VALKEY, "'a'", "STRAPPEND k '\\u0000'");
    refuses(VALKEY, "[[1,[2,3]]]", "ARRPOP k $..* 0");
    refuses(VALKEY, "{'a':1}", "DEL k $[?(@.a)]");
    refuses(VALKEY, "{'a':{'v':2}}", "DEL k $.*[?(@.v>1)]");
    refuses(VALKEY, "[{'v':2}]", "DEL k $[?(@.*==2)]");
    refuses(VALKEY, "[1,2]", "DEL k $[::-1]");
  }

  @Test
  void aSmallWriteToALargeDocumentLogsLittle() throws IOException {
    String document = "{'n':1,'f':0.5,'s':'x','m':0,'a':[" + "1,".repeat(50_000) + "1]}";
    for (Source source : List.of(REDIS, OLD_REDIS, VALKEY, ENGRAM)) {
      for (String write :
          List.of(
              "NUMINCRBY k n 1", "NUMINCRBY k f 1", "DEL k m", "SET k s 1", "ARRTRIM k a 1 9")) {
        assertNull(run(source, document, write), write);
        assertEquals(2, shard.log.size(), write);
        assertTrue(shard.log.getLast().length < 200, write);
      }
    }
  }
}
