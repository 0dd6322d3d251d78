package programs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.stream.IntStream;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.redis.RedisVectorStore;
import org.springframework.ai.vectorstore.redis.RedisVectorStore.MetadataField;
import redis.clients.jedis.RedisClient;

/** Uses Spring AI's vector store; see ../../README.md. */
final class SpringAiSearch {
  private final RedisVectorStore store;

  private SpringAiSearch(RedisClient jedis) {
    store =
        RedisVectorStore.builder(jedis, new Model())
            .metadataFields(
                MetadataField.tag("sku"),
                MetadataField.tag("category"),
                MetadataField.tag("owner"),
                MetadataField.numeric("price"))
            .initializeSchema(true)
            .build();
    store.afterPropertiesSet();
  }

  public static void main(String[] arguments) {
    Target.forEach(
        arguments,
        target -> {
          try (RedisClient jedis = RedisClient.create(target.address())) {
            new SpringAiSearch(jedis).add();
            // A second instance finds the existing index.
            new SpringAiSearch(jedis).queryAndChange();
            jedis.ftDropIndexDD(RedisVectorStore.DEFAULT_INDEX_NAME);
            assertFalse(jedis.exists(RedisVectorStore.DEFAULT_PREFIX + Product.SECOND.id()));
          }
        });
  }

  private void add() {
    store.add(
        Product.ALL.stream().map(p -> new Document(p.id(), p.title(), p.metadata())).toList());
  }

  private void queryAndChange() {
    Product second = Product.SECOND;
    Document neighbour = expect(nearest(), 0, 10, 20).get(1);
    assertEquals(second.id(), neighbour.getId());
    assertEquals(second.title(), neighbour.getText());
    assertEquals(1 - Product.NEIGHBOUR_DISTANCE / 2, neighbour.getScore(), 1e-5);
    expect(nearest().similarityThreshold(0.995), 0, 10);
    // Spring AI does not escape tags.
    expect(where("sku == '" + second.id() + "'"), 10);
    expect(where("owner == '" + second.owner() + "' && price > 50"), 70, 90, 110);
    expect(where("category nin ['shoes', 'hats']"), 20, 50, 80);
    expect(where("price <= 0 || (category in ['hats'] && NOT(price < 70))"), 0, 70, 100);

    store.add(List.of(new Document(second.id(), Product.ALL.get(9).title(), second.metadata())));
    store.delete(List.of(Product.FIRST.id()));
    store.delete("category == 'coats' && price < 60");
    expect(nearest(), 30, 40, 60);
  }

  private static SearchRequest.Builder nearest() {
    return SearchRequest.builder().query(Product.FIRST.title()).topK(3);
  }

  private static SearchRequest.Builder where(String filter) {
    return nearest().filterExpression(filter);
  }

  private List<Document> expect(SearchRequest.Builder request, Integer... prices) {
    List<Document> found = store.similaritySearch(request.build());
    assertEquals(
        List.of(prices),
        found.stream().map(d -> Integer.valueOf((String) d.getMetadata().get("price"))).toList());
    return found;
  }

  private static final class Model implements EmbeddingModel {
    @Override
    public EmbeddingResponse call(EmbeddingRequest request) {
      List<String> texts = request.getInstructions();
      return new EmbeddingResponse(
          IntStream.range(0, texts.size())
              .mapToObj(i -> new Embedding(Product.embed(texts.get(i)), i))
              .toList());
    }

    @Override
    public float[] embed(Document document) {
      return Product.embed(document.getText());
    }

    @Override
    public int dimensions() {
      return 2;
    }
  }
}
