package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.control.PlaneClient;
import io.engramdb.control.TestPlane;
import io.engramdb.control.api.Json;
import io.engramdb.testing.SharedFixture;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** The console's actions on data, against two real shards. {a} and {b} are on different ones. */
@Tag("long")
@SharedFixture
class DataActionsIT {
  private static TestPlane plane;
  private static ConsoleClient console;
  private static ConsoleClient reader;

  /** An application at the endpoint. */
  private static Jedis redis;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    plane = TestPlane.start(directory);
    console = new ConsoleClient(plane).signedIn(plane.keyId(), plane.secret());
    reader = console.signedIn(console.createReadOnlyKey());
    plane.createCluster("shop", "NumShards:2, SnapshotRetentionLimit:1");
    int port = plane.awaitCluster("shop", "available").at("/ProxyEndpoint/Port").asInt();
    redis = new Jedis("127.0.0.1", port, 30_000);
  }

  @AfterAll
  static void stop() throws Exception {
    try (Jedis _ = redis) {
      plane.close();
    }
  }

  @Test
  void scansByTypeAndBinaryPatternWithTheTotal() throws Exception {
    redis.set(bytes("scan\377{a}"), bytes("1"));
    redis.sadd(bytes("scan\377{b}"), bytes("1"));
    redis.set("scan-other", "1");
    JsonNode all = call("ScanKeys", "PatternBase64", base64("scan\377*"), "MaxResults", 5000);
    assertEquals(List.of("set", "string"), all.findValuesAsText("Type").stream().sorted().toList());
    assertEquals(redis.dbSize(), all.path("Total").asLong());
    JsonNode sets = call("ScanKeys", "Pattern", "scan*", "Type", "set", "MaxResults", 5000);
    assertEquals(List.of("scan\377{b}"), texts(sets.findValues("Name")));
    assertRefused(400, "MaxResults", "ScanKeys", "Pattern", "*", "MaxResults", 10_001);
  }

  @Test
  void readsLongValuesOfEveryKindInWindows() throws Exception {
    String value = "x".repeat(20 << 20) + "end";
    redis.set("long{a}", value);
    redis.hset("long{b}", "field", value);
    run("JSON.SET long-json $ '{\"n\":12345678901234567890123}'", "BF.ADD long-bloom x");
    for (String key : List.of("long{a}", "long{b}")) {
      Object[] address = {"Key", base64(key), "Field", base64("field")};
      JsonNode first = call("ReadValue", address);
      assertEquals(ValueReader.WINDOW_BYTES, text(first).length());
      assertEquals(value.length(), first.path("Length").asInt());
      assertEquals(
          "end",
          text(
              call("ReadValue", "Key", base64(key), "Field", base64("field"), "Offset", 20 << 20)));
      assertRefused(
          409,
          "has changed",
          "EditKey",
          edit(key, redis.type(key), "change", "field", "short", text(first)));
    }
    assertEquals(value.length(), redis.strlen("long{a}"));
    assertEquals(value.length(), redis.hstrlen("long{b}", "field"));
    assertEquals(
        "[12345678901234567890123]",
        text(call("ReadValue", "Key", base64("long-json"), "Path", "$.n")));
    assertRefused(400, "SYNTAXERR", "ReadValue", "Key", base64("long-json"), "Path", "$[");
    assertEquals("Capacity", text(call("ReadKey", "Key", base64("long-bloom")).at("/Rows/0/0")));
    run("FT.SUGADD long-names Ann 1", "FT.SUGADD long-names Bob 2");
    JsonNode names = call("ReadKey", "Key", base64("long-names"));
    assertEquals(2, names.path("Length").asInt());
    assertEquals("Bob", text(names.at("/Rows/0/0")));
    JsonNode shown = run("GET long{a}").at("/Results/0/Reply/Value");
    assertEquals(256 << 10, text(shown).length());
    assertEquals(value.length(), shown.path("Length").asInt());
    redis.del("long{a}", "long{b}");
  }

  @Test
  void createsChangesAndRemovesElementsOfEveryType() throws Exception {
    // The type, the first element, how a change addresses it, and what the change expects.
    for (List<String> row :
        List.of(
            List.of("string", "", "1", "", "1"),
            List.of("ReJSON-RL", "", "1", "", "1"),
            List.of("hash", "f\377", "1", "f\377", "1"),
            List.of("list", "", "1", "0", "1"),
            List.of("set", "1", "", "1", "1"),
            List.of("zset", "m", "1", "m", "1"))) {
      String type = row.getFirst();
      String key = "edit-" + type;
      Object[] creation = edit(key, type, "create", row.get(1), row.get(2), "");
      call("EditKey", creation);
      assertRefused(409, "already exists", "EditKey", creation);
      call("EditKey", "Key", base64(key), "Type", type, "Operation", "expire", "TtlSeconds", 900);
      assertRefused(409, "has changed", "EditKey", edit(key, type, "change", row.get(3), "2", "7"));
      call("EditKey", edit(key, type, "change", row.get(3), "2", row.get(4)));
      JsonNode page = call("ReadKey", "Key", base64(key));
      JsonNode cells = page.at("/Rows/0");
      JsonNode value =
          cells.isEmpty() ? call("ReadValue", "Key", base64(key)) : cells.get(cells.size() - 1);
      assertEquals("2", text(value), type);
      assertTrue(page.path("TtlMillis").asLong() > 0, type);
      call("EditKey", "Key", base64(key), "Type", type, "Operation", "expire");
      assertEquals(-1, redis.ttl(key));
      if (type.equals("string") || type.equals("ReJSON-RL")) {
        call("EditKey", "Key", base64(key), "Type", type, "Operation", "delete");
      } else {
        call("EditKey", edit(key, type, "remove", type.equals("set") ? "2" : row.get(3), "", "2"));
      }
      assertFalse(redis.exists(key), type);
    }
  }

  @Test
  void editsOnlyTheAddressedElement() throws Exception {
    redis.rpush("twins", "a", "b", "a");
    call("EditKey", edit("twins", "list", "remove", "2", "", "a"));
    call("EditKey", edit("twins", "list", "add", "", "c", ""));
    assertEquals(List.of("a", "b", "c"), redis.lrange("twins", 0, -1));
    assertRefused(409, "another type", "EditKey", edit("twins", "hash", "delete", "", "", ""));

    redis.hset("fields", "f", "1");
    redis.hexpire("fields", 900, "f");
    List<Long> expiry = redis.hpexpireTime("fields", "f");
    assertRefused(409, "already exists", "EditKey", edit("fields", "hash", "add", "f", "2", ""));
    call("EditKey", edit("fields", "hash", "change", "f", "2", "1"));
    assertEquals(expiry, redis.hpexpireTime("fields", "f"));

    call("EditKey", edit("events", "stream", "create", "f", "1", ""));
    String id = text(call("ReadKey", "Key", base64("events")).at("/Rows/0/0"));
    call("EditKey", edit("events", "stream", "remove", id, "", ""));
    assertEquals(0, redis.xlen("events"));

    String refusal =
        assertRefused(400, "SYNTAXERR", "EditKey", edit("bad", "ReJSON-RL", "create", "", "{", ""));
    assertFalse(refusal.contains("script"), refusal);
    assertFalse(redis.exists("bad"));
  }

  @Test
  void renamesAcrossShardsWithoutReplacing() throws Exception {
    redis.hset("old{a}", "field", "value");
    redis.expire("old{a}", 900);
    long expiry = redis.pexpireTime("old{a}");
    for (String taken : List.of("taken{a}", "taken{b}")) {
      redis.set(taken, "other");
      assertRefused(409, "exists", "RenameKey", "Key", base64("old{a}"), "NewKey", base64(taken));
      assertEquals("other", redis.get(taken));
    }
    call("RenameKey", "Key", base64("old{a}"), "NewKey", base64("next{a}"));
    call("RenameKey", "Key", base64("next{a}"), "NewKey", base64("new{b}"));
    assertEquals(0, redis.exists("old{a}", "next{a}"));
    assertEquals("value", redis.hget("new{b}", "field"));
    assertEquals(expiry, redis.pexpireTime("new{b}"));
  }

  @Test
  void nodesRefuseWhatOnlyTheManagerMay() throws Exception {
    assertEquals(List.of("engram_console"), replies(run("ACL WHOAMI")));
    for (String command :
        List.of(
            "ACL DELUSER engram_admin",
            "ACL SETUSER engram_console nopass",
            "CONFIG SET managed-by-control-plane engram_console",
            "CONFIG SET maxmemory-policy allkeys-random")) {
      assertTrue(replies(run(command)).getFirst().contains("in a managed cluster"), command);
      List<String> transaction = replies(run("MULTI", command, "EXEC"));
      assertTrue(transaction.get(1).contains("in a managed cluster"), command);
      assertTrue(transaction.get(2).startsWith("EXECABORT"), command);
      JsonNode script = run("EVAL 'return redis.call(unpack(ARGV))' 0 " + command);
      assertEquals("error", script.at("/Results/0/Reply/Kind").asText(), command);
    }
    assertTrue(redis.aclUsers().contains("engram_admin"));
  }

  @Test
  void policyKeepsOnlyTheIntactConsoleUser() throws Exception {
    run("PING");
    try (Jedis manager = plane.manager("shop")) {
      manager.aclSetUser("stranger");
      PlaneClient.poll(manager::aclUsers, users -> !users.contains("stranger"));
      assertTrue(manager.aclUsers().contains("engram_console"));
      manager.aclSetUser("engram_console", ">another");
      PlaneClient.poll(manager::aclUsers, users -> !users.contains("engram_console"));
    }
    assertEquals(List.of("PONG"), replies(run("PING")));
  }

  @Test
  void routesCommandsToTheirShards() throws Exception {
    assertEquals(
        List.of("OK", "2", Long.toString(redis.dbSize() + 2)),
        replies(run("MSET route{a} \"\\xff 1\" route{b} 2", "GET route{b}", "DBSIZE")));
    Set<String> answering = new TreeSet<>();
    for (String key : List.of("route{a}", "route{b}")) {
      JsonNode direct = call("RunCommands", "Commands", "GET " + key, "Shard", "0001");
      assertEquals(List.of(new String(redis.get(bytes(key)), ISO_8859_1)), replies(direct));
      answering.add(direct.path("Shard").asText());
    }
    assertEquals(Set.of("0001", "0002"), answering);
    JsonNode transaction = run("MULTI", "INCR route{b}", "INCR route{b}", "EXEC");
    assertEquals("4", text(transaction.at("/Results/3/Reply/Elements/1/Value")));
  }

  @Test
  void boundsRepliesAndWaits() throws Exception {
    redis.eval("for i = 1, 50000 do redis.call('rpush', KEYS[1], i) end", 1, "many");
    JsonNode cut = run("LRANGE many 0 -1", "DEL many");
    JsonNode array = cut.at("/Results/0/Reply");
    assertTrue(array.path("Omitted").asInt() > 30_000);
    assertEquals(50_000, array.path("Elements").size() + array.path("Omitted").asInt());
    assertEquals(1, cut.path("NotRun").asInt());
    assertEquals(1, redis.del("many"));

    JsonNode blocked = run("BLPOP jobs{a} 0", "PING");
    assertEquals("nil", blocked.at("/Results/0/Reply/Kind").asText());
    assertTrue(blocked.at("/Results/0/Note").asText().contains("ended the wait"));
    assertEquals("PONG", replies(blocked).getLast());
    assertTrue(run("WATCH w").at("/Results/0/Note").asText().contains("only to the lines"));
  }

  @Test
  void runsNothingOfATextThatCannotComplete() throws Exception {
    for (Map.Entry<String, String> line :
        Map.of(
                "subscribe news", "stream of messages",
                "MONITOR", "stream of messages",
                "AUTH engram_admin secret", "logged in",
                "CLIENT REPLY OFF", "logged in",
                "HELLO 3", "logged in",
                "MULTI", "together",
                "GET \"open", "quote",
                "GET a\0b", "NUL")
            .entrySet()) {
      assertRefused(400, line.getValue(), "RunCommands", "Commands", "SET no 1\n" + line.getKey());
    }
    assertNull(redis.get("no"));
  }

  @Test
  void auditsNamesAndKeysButNoValues() throws Exception {
    run("SET audited-key hidden-1", "ACL SETUSER app >hidden-2", "hidden-3", "CONFIG hidden-4");
    call("EditKey", edit("audited-hash", "hash", "create", "hidden-5", "hidden-6", ""));
    JsonNode log = console.call("DescribeAuditLog", Map.of("MaxResults", 4));
    assertEquals(List.of("ok", "started", "NOPERM", "started"), log.findValuesAsText("Outcome"));
    assertEquals("set acl|setuser (unknown) config", log.findValue("Commands").asText());
    assertEquals(
        List.of("audited-hash", "audited-key"),
        log.findValuesAsText("DataKeys").stream().distinct().toList());
    assertFalse(log.toString().contains("hidden") || log.toString().contains("aGlkZGVu"));
    assertFalse(reader.call("DescribeAuditLog", Map.of()).toString().contains("audited-"));
  }

  @Test
  void readOnlyKeyNeitherReadsNorChangesData() throws Exception {
    for (String action :
        List.of(
            "ReadValue",
            "PlotSeries",
            "QueryIndex",
            "DescribeKeyHistory",
            "ReadPastKey",
            "RestoreKey",
            "EditKey",
            "RenameKey",
            "RunCommands")) {
      assertEquals(403, reader.status(action, request("Commands", "SET no 1")), action);
    }
    JsonNode entry = console.call("DescribeAuditLog", Map.of()).at("/Entries/0");
    assertEquals("RunCommands", entry.path("Action").asText());
    assertEquals("AccessDeniedException", entry.path("Outcome").asText());
    assertNull(redis.get("no"));
  }

  @Test
  void listsAndRestoresThePastOfAKey() throws Exception {
    String key = base64("past");
    for (int i = 1; i <= 120; i++) {
      redis.hincrBy("past", "count", 1);
    }
    JsonNode written = call("DescribeKeyHistory", "Key", key);
    assertTrue(written.path("Current").asBoolean());
    assertEquals(100, written.path("Changes").size());
    redis.del("past");
    JsonNode rest =
        call("DescribeKeyHistory", "Key", key, "NextToken", written.path("NextToken").asText());
    assertEquals(20, rest.path("Changes").size());
    assertFalse(rest.has("NextToken"));

    JsonNode deletion = call("DescribeKeyHistory", "Key", key, "Seconds", 3600).at("/Changes/0");
    assertEquals(List.of("DEL", "past"), texts(deletion.path("Words")));
    long time = deletion.path("TimeMillis").asLong();
    assertEquals("none", call("ReadPastKey", "Key", key, "TimeMillis", time).path("Type").asText());
    assertRefused(404, "did not exist", "RestoreKey", "Key", key, "TimeMillis", time);
    JsonNode before = call("ReadPastKey", "Key", key, "TimeMillis", time - 1);
    assertEquals(List.of("count", "120"), texts(before.at("/Rows/0")));
    call("RestoreKey", "Key", key, "TimeMillis", time - 1);
    assertEquals("120", redis.hget("past", "count"));
    assertRefused(400, "does not cover", "ReadPastKey", "Key", key, "TimeMillis", 2 * time);
  }

  @Test
  void reachesAFurtherDatabaseOnItsShard() throws Exception {
    // The slot of database 1 is on the shard of {a}.
    String key = base64("mail{b}");
    call("RunCommands", "Database", 1, "Commands", "SET mail{b} job");
    call("RunCommands", "Database", 2, "Shard", "0002", "Commands", "MSET x{a} 1 y{b} 2");
    JsonNode first = call("ScanKeys", "Pattern", "mail*");
    assertEquals(0, first.path("Keys").size());
    assertEquals(1, first.at("/Databases/1").asInt());
    assertEquals(2, first.at("/Databases/2").asInt());
    JsonNode queue = call("ScanKeys", "Database", 1, "Pattern", "*");
    assertEquals(List.of("mail{b}"), texts(queue.findValues("Name")));
    assertEquals(1, queue.path("Total").asInt());
    assertEquals("job", text(call("ReadKey", "Database", 1, "Key", key).at("/Rows/0/0")));

    call("EditKey", "Database", 1, "Key", key, "Type", "string", "Operation", "delete");
    JsonNode entry = console.call("DescribeAuditLog", Map.of()).at("/Entries/0");
    assertEquals(1, entry.at("/Request/Database").asInt());
    JsonNode deletion = call("DescribeKeyHistory", "Database", 1, "Key", key).at("/Changes/0");
    long before = deletion.path("TimeMillis").asLong() - 1;
    call("RestoreKey", "Database", 1, "Key", key, "TimeMillis", before);
    call("RenameKey", "Database", 1, "Key", key, "NewKey", base64("mail{a}"));
    assertEquals("job", text(call("ReadValue", "Database", 1, "Key", base64("mail{a}"))));
    assertEquals(0, redis.exists("mail{a}", "mail{b}"));
    assertRefused(400, "Database 16 is not available", "ScanKeys", "Database", 16, "Pattern", "*");
  }

  @Test
  void definesItsUserWithoutAFailedLogin() throws Exception {
    try (Jedis manager = plane.manager("shop")) {
      manager.aclDelUser("engram_console");
      manager.aclLogReset();
      assertEquals(List.of("engram_console"), replies(run("ACL WHOAMI")));
      assertEquals(List.of(), manager.aclLog());
    }
  }

  @Test
  void describesAndQueriesIndexes() throws Exception {
    for (int i = 0; i < 30; i++) {
      redis.hset("item:" + i, Map.of("name", "secretword", "price", Integer.toString(i)));
    }
    redis.hset("item:broken", "price", "free");
    run("FT.CREATE items PREFIX 1 item: SCHEMA name TEXT price NUMERIC SORTABLE");
    JsonNode first = query("secret*", "SORTBY price WITHSCORES");
    assertEquals(30, first.path("Total").asInt());
    assertEquals("item:19", text(first.at("/Rows/19/Key")));
    assertEquals(2, first.at("/Rows/19/Fields").size());
    JsonNode second = query("*", "NOCONTENT SORTBY price", "NextToken", "20");
    assertEquals("item:29", text(second.at("/Rows/9/Key")));
    assertFalse(second.has("NextToken"));
    JsonNode sum = query("*", "GROUPBY 0 REDUCE SUM 1 @price AS sum", "Aggregate", true);
    assertEquals(List.of("sum", "435"), texts(sum.at("/Rows/0/Fields/0").findValues("Value")));
    assertRefused(400, "missing", "QueryIndex", "Index", base64("items"), "Query", "@missing:x");

    JsonNode index = call("DescribeIndexes").at("/Indexes/0");
    assertEquals(30, index.path("Documents").asInt());
    assertEquals(1, index.path("Progress").asDouble());
    assertTrue(index.path("MemoryBytes").asLong() > 0);
    assertEquals(List.of("TEXT", "NUMERIC"), index.path("Fields").findValuesAsText("Type"));
    assertEquals("item:broken", text(index.at("/LastFailure/Key")));
    JsonNode restricted = reader.call("DescribeIndexes", request()).at("/Indexes/0");
    assertEquals(1, restricted.path("Failures").asInt());
    assertFalse(restricted.has("LastFailure"));
    String plan =
        reader
            .call("ExplainQuery", request("Index", base64("items"), "Query", "secret*"))
            .path("Plan")
            .asText();
    assertTrue(plan.contains("secret") && !plan.contains("secretword"), plan);
  }

  private static JsonNode query(String query, String options, Object... more) throws Exception {
    Map<String, Object> request = request(more);
    request.putAll(Map.of("Index", base64("items"), "Query", query, "Options", options));
    return console.call("QueryIndex", request);
  }

  private static Object[] edit(
      String key, String type, String operation, String field, String value, String expected) {
    return new Object[] {
      "Key",
      base64(key),
      "Type",
      type,
      "Operation",
      operation,
      "Field",
      base64(field),
      "Value",
      base64(value),
      "Expected",
      base64(expected)
    };
  }

  private static JsonNode run(String... lines) throws Exception {
    return call("RunCommands", "Commands", String.join("\n", lines));
  }

  private static List<String> replies(JsonNode transcript) {
    return texts(transcript.findValues("Reply").stream().map(each -> each.get("Value")).toList());
  }

  private static JsonNode call(String action, Object... members) throws Exception {
    return console.call(action, request(members));
  }

  private static String assertRefused(int status, String reason, String action, Object... members)
      throws Exception {
    HttpResponse<String> response = console.post("api/" + action, Json.write(request(members)));
    assertEquals(status, response.statusCode(), response.body());
    assertTrue(response.body().contains(reason), response.body());
    return response.body();
  }

  /** Takes names and values in turn. */
  private static Map<String, Object> request(Object... members) {
    Map<String, Object> request = new HashMap<>(Map.of("ClusterName", "shop"));
    for (int i = 0; i < members.length; i += 2) {
      request.put((String) members[i], members[i + 1]);
    }
    return request;
  }

  private static byte[] bytes(String binary) {
    return binary.getBytes(ISO_8859_1);
  }

  private static String base64(String binary) {
    return Base64.getEncoder().encodeToString(bytes(binary));
  }

  private static String text(JsonNode excerpt) {
    return new String(Base64.getDecoder().decode(excerpt.get("Base64").asText()), ISO_8859_1);
  }

  private static List<String> texts(Iterable<JsonNode> excerpts) {
    List<String> texts = new ArrayList<>();
    excerpts.forEach(each -> texts.add(text(each)));
    return texts;
  }
}
