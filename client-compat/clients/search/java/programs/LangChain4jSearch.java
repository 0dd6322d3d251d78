package programs;

import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.langchain4j.community.store.embedding.redis.RedisEmbeddingStore;
import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.output.Response;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.filter.Filter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.JedisBroadcastAndRoundRobinConfig.RediSearchMode;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.search.schemafields.NumericField;
import redis.clients.jedis.search.schemafields.TagField;
import redis.clients.jedis.search.schemafields.TextField;

/** Uses LangChain4j's embedding store; see ../../README.md. */
final class LangChain4jSearch {
  private static final String INDEX = "langchain4j";
  private static final EmbeddingModel MODEL =
      segments ->
          Response.from(
              segments.stream().map(s -> Embedding.from(Product.embed(s.text()))).toList());

  private final RedisEmbeddingStore store;

  private LangChain4jSearch(UnifiedJedis jedis) {
    store =
        RedisEmbeddingStore.builder()
            .unifiedJedis(jedis)
            .indexName(INDEX)
            .prefix(INDEX + ":")
            .dimension(2)
            .metadataConfig(
                Map.of(
                    "sku", TagField.of("$.sku").as("sku"),
                    "owner", TagField.of("$.owner").as("owner"),
                    "category", TextField.of("$.category").as("category"),
                    "price", NumericField.of("$.price").as("price")))
            .build();
  }

  public static void main(String[] arguments) {
    Target.forEach(
        arguments,
        target -> {
          try (UnifiedJedis jedis =
              target.isCluster()
                  ? RedisClusterClient.create(Set.of(target.address()))
                  : RedisClient.create(target.address())) {
            // By default Jedis 7 sends FT.CREATE to every node of a cluster.
            jedis.setBroadcastAndRoundRobinConfig(() -> RediSearchMode.LIGHT);
            new LangChain4jSearch(jedis).add(Product.ALL);
            // A second instance finds the existing index.
            new LangChain4jSearch(jedis).queryAndChange();
            jedis.ftDropIndexDD(INDEX);
            assertFalse(jedis.exists(INDEX + ":" + Product.SECOND.id()));
          }
        });
  }

  private void add(List<Product> products) {
    List<TextSegment> segments =
        products.stream()
            .map(p -> TextSegment.from(p.title(), Metadata.from(p.metadata())))
            .toList();
    List<String> ids = products.stream().map(Product::id).toList();
    store.addAll(ids, MODEL.embedAll(segments).content(), segments);
  }

  private void queryAndChange() {
    Product second = Product.SECOND;
    EmbeddingMatch<TextSegment> neighbour = expect(null, 0, 10, 20).get(1);
    assertEquals(second.id(), neighbour.embeddingId());
    assertEquals(second.vector(), neighbour.embedding().vectorAsList());
    assertEquals(1 - Product.NEIGHBOUR_DISTANCE / 2, neighbour.score(), 1e-5);
    // LangChain4j does not escape tags.
    expect(metadataKey("sku").isEqualTo(second.id()), 10);
    Filter dear = metadataKey("price").isGreaterThan(50);
    expect(metadataKey("owner").isEqualTo(second.owner()).and(dear), 70, 90, 110);
    expect(metadataKey("category").isNotIn("shoes", "hats"), 20, 50, 80);
    expect(metadataKey("price").isEqualTo(10).or(dear), 10, 60, 70);

    add(List.of(new Product(second.id(), second.title(), "caps", "x@y.org", 15, second.vector())));
    store.remove(Product.FIRST.id());
    store.removeAll(metadataKey("price").isEqualTo(20));
    expect(null, 15, 30, 40);
  }

  private List<EmbeddingMatch<TextSegment>> expect(@Nullable Filter filter, Integer... prices) {
    Embedding query = MODEL.embed(Product.FIRST.title()).content();
    var request =
        EmbeddingSearchRequest.builder().queryEmbedding(query).filter(filter).maxResults(3);
    List<EmbeddingMatch<TextSegment>> found = store.search(request.build()).matches();
    assertEquals(
        List.of(prices),
        found.stream().map(match -> match.embedded().metadata().getInteger("price")).toList());
    return found;
  }
}
