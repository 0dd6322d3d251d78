package programs;

import com.google.gson.Gson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A document of {@code products.json}; see ../../README.md. */
record Product(
    String id, String title, String category, String owner, int price, List<Float> vector) {
  static final List<Product> ALL = read();
  static final Product FIRST = ALL.get(0);
  static final Product SECOND = ALL.get(1);
  static final double NEIGHBOUR_DISTANCE = 1 - Math.cos(0.1);

  /** The embedding model of these programs: a title stands for its product's vector. */
  static float[] embed(String title) {
    Product product = ALL.stream().filter(p -> p.title.equals(title)).findAny().orElseThrow();
    return new float[] {product.vector.get(0), product.vector.get(1)};
  }

  Map<String, Object> metadata() {
    return Map.of("sku", id, "category", category, "owner", owner, "price", price);
  }

  private static List<Product> read() {
    try {
      String json = Files.readString(Path.of("products.json"));
      return List.of(new Gson().fromJson(json, Product[].class));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
