package programs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.json.Path2;
import redis.clients.jedis.search.Document;
import redis.clients.jedis.search.FTCreateParams;
import redis.clients.jedis.search.FTProfileParams;
import redis.clients.jedis.search.IndexDataType;
import redis.clients.jedis.search.Query;
import redis.clients.jedis.search.RediSearchUtil;
import redis.clients.jedis.search.aggr.AggregationBuilder;
import redis.clients.jedis.search.aggr.AggregationResult;
import redis.clients.jedis.search.aggr.Reducers;
import redis.clients.jedis.search.aggr.Row;
import redis.clients.jedis.search.aggr.SortedField;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.TagField;
import redis.clients.jedis.search.schemafields.TextField;
import redis.clients.jedis.search.schemafields.VectorField;

/** Searches JSON documents with Jedis, in RESP2 and RESP3; see ../../README.md. */
record JedisSearch(UnifiedJedis jedis) {
  private static final String INDEX = "jedis";

  public static void main(String[] arguments) {
    Target.forEach(
        arguments,
        target -> {
          for (RedisProtocol protocol : List.of(RedisProtocol.RESP2, RedisProtocol.RESP3)) {
            try (UnifiedJedis jedis = connect(target, protocol)) {
              JedisSearch search = new JedisSearch(jedis);
              search.store();
              search.query();
              search.aggregate();
              search.change();
            }
          }
        });
  }

  private static UnifiedJedis connect(Target target, RedisProtocol protocol) {
    var config =
        DefaultJedisClientConfig.builder().protocol(protocol).timeoutMillis(20_000).build();
    return target.isCluster()
        ? RedisClusterClient.builder().nodes(Set.of(target.address())).clientConfig(config).build()
        : RedisClient.builder().hostAndPort(target.address()).clientConfig(config).build();
  }

  private static String key(Product product) {
    return INDEX + ":" + product.id();
  }

  private void store() {
    Map<String, Object> vector = Map.of("TYPE", "FLOAT32", "DIM", 2, "DISTANCE_METRIC", "COSINE");
    jedis.ftCreate(
        INDEX,
        FTCreateParams.createParams().on(IndexDataType.JSON).addPrefix(INDEX + ":"),
        TagField.of("$.id").as("id"),
        TagField.of("$.category").as("category"),
        TagField.of("$.owner").as("owner"),
        TextField.of("$.title").as("title"),
        NumericField.of("$.price").as("price").sortable(),
        new VectorField("$.vector", VectorField.VectorAlgorithm.HNSW, vector).as("vector"));
    Product.ALL.forEach(product -> jedis.jsonSetWithEscape(key(product), product));
    assertTrue(jedis.ftList().contains(INDEX));
    assertEquals("12", jedis.ftInfo(INDEX).get("num_docs").toString());
  }

  private void query() {
    expect("running", 0, 60);
    expect("@id:{" + Product.SECOND.id() + "}", 10);
    expect("@owner:{" + Product.SECOND.owner() + "} @price:[(10 50]", 30, 50);
    Document neighbour = expect("*=>[KNN 3 @vector $vector AS distance]", 0, 10, 20).get(1);
    assertEquals(key(Product.SECOND), neighbour.getId());
    double distance = Double.parseDouble(neighbour.getString("distance"));
    assertEquals(Product.NEIGHBOUR_DISTANCE, distance, 1e-5);
    expect("(wool)=>[KNN 1 @vector $vector]", 10);
    expect("@vector:[VECTOR_RANGE 0.03 $vector]", 0, 10, 20);
    List<Document> ranked =
        jedis.ftSearch(INDEX, new Query("red | wool | coat").setWithScores()).getDocuments();
    assertEquals(key(Product.ALL.get(8)), ranked.getFirst().getId());
    assertTrue(ranked.getFirst().getScore() > ranked.getLast().getScore());
    var profiled = jedis.ftProfileSearch(INDEX, FTProfileParams.profileParams(), new Query("red"));
    assertEquals(3, profiled.getKey().getTotalResults());
  }

  private void aggregate() {
    AggregationBuilder sums =
        new AggregationBuilder("*")
            .groupBy("@category", Reducers.sum("@price").as("price"))
            .sortBy(SortedField.asc("@price"));
    assertEquals(List.of(180, 220, 260), prices(jedis.ftAggregate(INDEX, sums).getRows()));
    AggregationResult page =
        jedis.ftAggregate(
            INDEX, new AggregationBuilder("*").sortBy(100, SortedField.asc("@price")).cursor(5));
    List<Row> rows = new ArrayList<>(page.getRows());
    assertEquals(5, rows.size());
    while (page.getCursorId() != 0) {
      page = jedis.ftCursorRead(INDEX, page.getCursorId(), 5);
      rows.addAll(page.getRows());
    }
    assertEquals(Product.ALL.stream().map(Product::price).toList(), prices(rows));
  }

  private void change() {
    jedis.jsonSetWithEscape(key(Product.SECOND), Path2.of("$.title"), "red cap");
    jedis.jsonNumIncrBy(key(Product.SECOND), Path2.of("$.price"), 5);
    jedis.del(key(Product.FIRST));
    expect("red", 15, 40, 80);
    jedis.ftDropIndexDD(INDEX);
    assertFalse(jedis.ftList().contains(INDEX));
    assertFalse(jedis.exists(key(Product.SECOND)));
  }

  private List<Document> expect(String text, Integer... prices) {
    Query query =
        new Query(text)
            .addParam("vector", RediSearchUtil.toByteArray(Product.embed(Product.FIRST.title())))
            .returnFields("price", "distance")
            .setSortBy("price", true);
    List<Document> found = jedis.ftSearch(INDEX, query).getDocuments();
    assertEquals(
        List.of(prices),
        found.stream().map(d -> Double.valueOf(d.getString("price")).intValue()).toList(),
        text);
    return found;
  }

  private static List<Integer> prices(List<Row> rows) {
    return rows.stream().map(row -> (int) row.getLong("price")).toList();
  }
}
