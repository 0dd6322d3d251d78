package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import io.lettuce.core.json.JsonPath;
import io.lettuce.core.json.JsonType;
import io.lettuce.core.json.arguments.JsonMsetArgs;
import io.lettuce.core.json.arguments.JsonRangeArgs;
import io.lettuce.core.json.arguments.JsonSetArgs;
import java.util.List;
import java.util.Map;
import org.json.JSONArray;
import org.jspecify.annotations.NullMarked;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.json.JsonSetParams;
import redis.clients.jedis.json.Path2;

/** The typed JSON API of a Java client, on keys of its own. */
@NullMarked
interface JsonClient {
  String DOCUMENT = "{\"name\":\"Zoë\",\"n\":1,\"on\":true,\"tags\":[\"a\"],\"inner\":{\"n\":2.5}}";

  /** Tries the API, and leaves the counter at 0. */
  void check();

  /** Increments the counter, and returns its new value. */
  long increment();

  /** Jedis, which also has an API for Bloom filters. */
  record OfJedis(UnifiedJedis api, String key) implements JsonClient {
    @Override
    public void check() {
      Path2 tags = Path2.of("$.tags");
      assertEquals("OK", api.jsonSet(key, DOCUMENT));
      assertNull(api.jsonSet(key, "{}", JsonSetParams.jsonSetParams().nx()));
      assertEquals("Zoë", ((Map<?, ?>) api.jsonGet(key)).get("name"));
      assertEquals("[1,2.5]", api.jsonGet(key, Path2.of("$..n")).toString());
      assertEquals(4.5, numbers(api.jsonNumIncrBy(key, Path2.of("$..n"), 2)).getDouble(1));
      assertEquals(List.of(int.class), api.jsonType(key, Path2.of("$.n")));
      assertEquals(List.of(false), api.jsonToggle(key, Path2.of("$.on")));
      assertEquals(List.of(5L), api.jsonStrAppend(key, Path2.of("$.name"), "!"));
      assertEquals(List.of(2L), api.jsonArrAppendWithEscape(key, tags, "c"));
      assertEquals(List.of(3L), api.jsonArrInsertWithEscape(key, tags, 1, "b"));
      assertEquals(List.of(2L), api.jsonArrIndexWithEscape(key, tags, "c"));
      assertEquals(List.of("c"), api.jsonArrPop(key, tags));
      assertEquals(List.of(1L), api.jsonArrTrim(key, tags, 1, 1));
      assertEquals("OK", api.jsonMerge(key, Path2.ROOT_PATH, "{\"on\":null,\"n\":0}"));
      assertEquals(
          List.of(List.of("name", "n", "tags", "inner")), api.jsonObjKeys(key, Path2.ROOT_PATH));
      assertEquals("[[[\"b\"]], null]", api.jsonMGet(tags, key, key + "absent").toString());
      assertEquals(1, api.jsonClear(key, Path2.of("$.inner")));
      assertEquals(1, api.jsonDel(key, tags));

      String filter = key + "filter";
      assertEquals(List.of(true, false), api.bfMAdd(filter, "x", "x"));
      assertEquals(List.of(true, false), api.bfMExists(filter, "x", "y"));
      assertEquals(100L, api.bfInfo(filter).get("Capacity"));
      assertEquals(1, api.del(filter));
    }

    @Override
    public long increment() {
      return numbers(api.jsonNumIncrBy(key, Path2.of("$.n"), 1)).getLong(0);
    }

    /** The reply's class depends on the protocol. */
    private static JSONArray numbers(Object reply) {
      return reply instanceof List<?> list ? new JSONArray(list) : (JSONArray) reply;
    }
  }

  /**
   * Lettuce. In RESP2 it cannot parse the reply that JSON.NUMINCRBY has for a JSONPath, as in
   * RedisJSON, so this uses legacy paths there.
   */
  record OfLettuce(RedisAdvancedClusterCommands<String, String> api, String key)
      implements JsonClient {
    @Override
    public void check() {
      JsonPath root = JsonPath.ROOT_PATH;
      JsonPath tags = JsonPath.of("$.tags");
      String other = key + "other";
      assertEquals("OK", api.jsonSet(key, root, DOCUMENT));
      assertNull(api.jsonSet(key, root, "{}", JsonSetArgs.Builder.nx()));
      assertEquals("Zoë", api.jsonGet(key).getFirst().asJsonObject().get("name").asString());
      assertEquals(List.of("[1,2.5]"), api.jsonGetRaw(key, JsonPath.of("$..n")));
      assertEquals(
          4.5, api.jsonNumincrby(key, JsonPath.of(".inner.n"), 2).getFirst().doubleValue());
      assertEquals(List.of(JsonType.INTEGER), api.jsonType(key, JsonPath.of("$.n")));
      assertEquals(List.of(0L), api.jsonToggle(key, JsonPath.of("$.on")));
      assertEquals(List.of(5L), api.jsonStrappend(key, JsonPath.of("$.name"), "\"!\""));
      assertEquals(List.of(2L), api.jsonArrappend(key, tags, "\"c\""));
      assertEquals(List.of(3L), api.jsonArrinsert(key, tags, 1, "\"b\""));
      assertEquals(List.of(2L), api.jsonArrindex(key, tags, "\"c\""));
      assertEquals("c", api.jsonArrpop(key, tags).getFirst().asString());
      assertEquals(List.of(1L), api.jsonArrtrim(key, tags, JsonRangeArgs.Builder.start(1).stop(1)));
      assertEquals("OK", api.jsonMerge(key, root, "{\"on\":null,\"n\":0}"));
      assertEquals(List.of("name", "n", "tags", "inner"), api.jsonObjkeys(key));
      JsonMsetArgs<String, String> entry =
          new JsonMsetArgs<>(other, root, api.getJsonParser().createJsonValue("{\"tags\":[]}"));
      assertEquals("OK", api.jsonMSet(List.of(entry)));
      assertEquals("[[[\"b\"]], [[]]]", api.jsonMGet(tags, key, other).toString());
      assertEquals(1, api.jsonClear(key, JsonPath.of("$.inner")));
      assertEquals(1, api.jsonDel(other));
    }

    @Override
    public long increment() {
      return api.jsonNumincrby(key, JsonPath.of(".n"), 1).getFirst().longValue();
    }
  }
}
