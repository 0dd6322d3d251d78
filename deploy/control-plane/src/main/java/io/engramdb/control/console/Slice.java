package io.engramdb.control.console;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One page of a value's rows.
 *
 * @param details further tables that describe the whole value, by their titles
 * @param note says which rows no page has
 */
record Slice(
    List<List<Excerpt>> rows,
    @Nullable String nextToken,
    Map<String, List<List<Excerpt>>> details,
    @Nullable String note) {
  static final String PROPERTIES = "Properties";

  Slice(List<List<Excerpt>> rows, @Nullable String nextToken) {
    this(rows, nextToken, Map.of(), null);
  }

  Slice(List<List<Excerpt>> rows, @Nullable String nextToken, List<List<Excerpt>> properties) {
    this(rows, nextToken, Map.of(PROPERTIES, properties), null);
  }

  static List<Excerpt> property(String name, Reply value) {
    return List.of(Excerpt.of(name), value.value());
  }

  Slice noting(String text) {
    return new Slice(rows, nextToken, details, text);
  }
}
