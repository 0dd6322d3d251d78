package io.engramdb.control.store;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Selects rows by their column {@code json}, in a table with the alias {@code entry}. Immutable.
 */
@NullMarked
public final class JsonFilter {
  public static final JsonFilter ALL = new JsonFilter("TRUE", List.of());

  private static final int MAX_SEARCH_CHARS = 1000;

  private final String condition;
  private final List<Object> arguments;

  private JsonFilter(String condition, List<Object> arguments) {
    this.condition = condition;
    this.arguments = arguments;
  }

  /**
   * Keeps the rows with this text in a string value, ignoring the case of ASCII letters. The member
   * {@code DataKeys} is not searched, because a match would reveal key names to a read-only key.
   */
  public JsonFilter containing(@Nullable String text) {
    if (text == null || text.isEmpty()) {
      return this;
    }
    require(
        text.length() <= MAX_SEARCH_CHARS,
        "Search has more than " + MAX_SEARCH_CHARS + " characters.");
    String quoted = Json.write(text);
    // The first test spares most rows the parsing, which excludes matches in member names.
    return and("json LIKE ? ESCAPE '!'", anywhere(quoted.substring(1, quoted.length() - 1)))
        .andIfReadable(
            """
            EXISTS (SELECT 1 FROM json_tree(entry.json)
              WHERE type = 'text' AND atom LIKE ? ESCAPE '!' AND instr(fullkey, '.DataKeys') = 0)
            """,
            anywhere(text));
  }

  /** Keeps the rows whose member has this value or, if not {@code equal}, any other. */
  public JsonFilter comparing(String member, boolean equal, String value) {
    return andIfReadable("(json ->> ? IS ?) = ?", member, value, equal);
  }

  /** Keeps the rows whose member is a time in this range. An end may be open. */
  public JsonFilter between(String member, @Nullable Instant from, @Nullable Instant to) {
    return from == null && to == null
        ? this
        : andIfReadable(
            "json ->> ? BETWEEN ? AND ?",
            member,
            from == null ? -Double.MAX_VALUE : from.toEpochMilli() / 1000.0,
            to == null ? Double.MAX_VALUE : to.toEpochMilli() / 1000.0);
  }

  String condition() {
    return condition;
  }

  /** Returns the arguments of a statement that ends with the condition and a LIMIT. */
  Object[] arguments(List<Object> before, int limit) {
    return Stream.of(before, arguments, List.of(limit)).flatMap(List::stream).toArray();
  }

  /** A row that is not JSON passes, so that damage stays visible. */
  private JsonFilter andIfReadable(String sql, Object... values) {
    return and("CASE WHEN json_valid(json) THEN " + sql + " ELSE TRUE END", values);
  }

  private JsonFilter and(String sql, Object... values) {
    List<Object> all = new ArrayList<>(arguments);
    all.addAll(List.of(values));
    return new JsonFilter(condition + " AND " + sql, all);
  }

  private static String anywhere(String text) {
    return "%" + Journal.literal(text) + "%";
  }
}
