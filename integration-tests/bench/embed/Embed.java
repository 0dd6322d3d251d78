import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.embedding.onnx.allminilml6v2q.AllMiniLmL6V2QuantizedEmbeddingModel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;

/**
 * Embeds texts with MiniLM and finds their true neighbors. {@code suite/corpus.py} runs it once.
 *
 * <p>Reads base.txt and query.txt in the directory that is its argument. Writes base.f32 and
 * query.f32, rows of little-endian floats, and truth.json: for each n of 1, 10 and 100, each
 * query's ten nearest among every nth row.
 */
@NullMarked
@SuppressWarnings("DefaultPackage") // Started as a source file.
final class Embed {
  private static final int NEIGHBORS = 10;

  private record Neighbor(int row, float similarity) {}

  private Embed() {}

  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    EmbeddingModel model = new AllMiniLmL6V2QuantizedEmbeddingModel();
    List<float[]> base = embed(model, directory, "base");
    List<float[]> queries = embed(model, directory, "query");
    StringJoiner truth = new StringJoiner(", ", "{", "}");
    for (int step : new int[] {1, 10, 100}) {
      List<List<Integer>> rows =
          queries.parallelStream().map(query -> nearest(query, base, step)).toList();
      truth.add("\"" + step + "\": " + rows);
    }
    Files.writeString(directory.resolve("truth.json"), truth.toString());
  }

  private static List<float[]> embed(EmbeddingModel model, Path directory, String name)
      throws IOException {
    List<TextSegment> texts =
        Files.readAllLines(directory.resolve(name + ".txt")).stream()
            .map(TextSegment::from)
            .toList();
    List<float[]> vectors =
        model.embedAll(texts).content().stream().map(Embedding::vector).toList();
    ByteBuffer bytes = ByteBuffer.allocate(vectors.size() * model.dimension() * Float.BYTES);
    vectors.forEach(bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer()::put);
    Files.write(directory.resolve(name + ".f32"), bytes.array());
    return vectors;
  }

  /** The model's vectors have length 1, so their dot product is their cosine. */
  private static List<Integer> nearest(float[] query, List<float[]> base, int step) {
    PriorityQueue<Neighbor> best =
        new PriorityQueue<>(Comparator.comparingDouble(Neighbor::similarity));
    for (int row = 0; row < base.size(); row += step) {
      float[] vector = base.get(row);
      float similarity = 0;
      for (int i = 0; i < query.length; i++) {
        similarity += query[i] * vector[i];
      }
      best.add(new Neighbor(row, similarity));
      if (best.size() > NEIGHBORS) {
        best.remove();
      }
    }
    return best.stream().map(Neighbor::row).toList();
  }
}
