package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.json.JsonDocument;
import io.engramdb.node.search.model.Content;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * A document of {@link RandomSearches}.
 *
 * @param fields the values as text, where a vector is its elements with commas between them
 * @param indexed false if the index must exclude the document
 */
@NullMarked
public record SampleDocument(
    KeyType keyType, String key, Map<String, List<String>> fields, boolean indexed) {

  /** Empty if the field is missing. */
  public List<String> values(String field) {
    return fields.getOrDefault(field, List.of());
  }

  /** The commands that replace the key, in order. */
  public List<List<Bytes>> commands() {
    Bytes name = Bytes.utf8(key);
    if (!(content() instanceof Content.Hash hash)) {
      return List.of(List.of(Bytes.utf8("JSON.SET"), name, Bytes.utf8("$"), Bytes.utf8(json())));
    }
    List<Bytes> set = new ArrayList<>(List.of(Bytes.utf8("HSET"), name));
    for (int i = 0; i < hash.names().size(); i++) {
      set.add(hash.names().get(i));
      set.add(hash.values().get(i));
    }
    return List.of(List.of(Bytes.utf8("DEL"), name), set);
  }

  public Content content() {
    if (keyType == KeyType.JSON) {
      return parseJson(json());
    }
    List<Bytes> names = new ArrayList<>();
    List<Bytes> values = new ArrayList<>();
    fields.forEach(
        (name, texts) -> {
          names.add(Bytes.utf8(name));
          String text = String.join(",", texts);
          values.add(RandomSearches.VECTORS.contains(name) ? blob(text) : Bytes.utf8(text));
        });
    return new Content.Hash(names, values);
  }

  static Content parseJson(String json) {
    byte[] text = Bytes.utf8(json).array();
    try {
      return new Content.Document(JsonDocument.parse(text, 0, text.length, _ -> {}).root());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Bytes blob(String vector) {
    String[] elements = vector.split(",", -1);
    ByteBuffer blob = ByteBuffer.allocate(elements.length * Float.BYTES);
    for (String element : elements) {
      blob.order(ByteOrder.LITTLE_ENDIAN).putFloat(Float.parseFloat(element));
    }
    return Bytes.wrap(blob.array());
  }

  private String json() {
    return fields.keySet().stream()
        .map(name -> '"' + name + "\":" + json(name))
        .collect(Collectors.joining(",", "{", "}"));
  }

  private String json(String field) {
    List<String> values = values(field).stream().map(value -> json(field, value)).toList();
    return values.size() == 1 ? values.getFirst() : values.toString();
  }

  private static String json(String field, String value) {
    if (RandomSearches.VECTORS.contains(field)) {
      return "[" + value + "]";
    }
    return RandomSearches.NUMBERS.contains(field) && value.matches("[-.0-9]+")
        ? value
        : '"' + value + '"';
  }
}
