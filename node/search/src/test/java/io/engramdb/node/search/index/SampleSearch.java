package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A search of {@link RandomSearches}.
 *
 * @param query in dialect 2
 * @param vectors the query's parameters, as elements with commas between them
 * @param filter what the query means, apart from KNN
 */
@NullMarked
public record SampleSearch(
    String query,
    Map<String, String> vectors,
    Predicate<SampleDocument> filter,
    @Nullable Nearest nearest,
    Selection.@Nullable SortBy sortBy,
    int limit) {

  /** The name of the KNN distance. */
  public static final String DISTANCE = "distance";

  /** A KNN clause. */
  public record Nearest(String field, String vector, int k) {}

  /** Whether {@link BruteForce} knows the order of the hits. Otherwise scores decide it. */
  public boolean isOrdered() {
    return sortBy != null || nearest != null;
  }

  /** The query with PARAMS and DIALECT, which FT.AGGREGATE accepts too. */
  public List<Bytes> queryArguments() {
    List<Bytes> arguments = new ArrayList<>();
    add(arguments, query, "DIALECT", 2);
    if (!vectors.isEmpty()) {
      add(arguments, "PARAMS", 2 * vectors.size());
    }
    vectors.forEach(
        (name, vector) -> arguments.addAll(List.of(Bytes.utf8(name), SampleDocument.blob(vector))));
    return arguments;
  }

  /** An FT.SEARCH that replies with the total and the keys. */
  public List<Bytes> command(String index) {
    List<Bytes> command = new ArrayList<>();
    add(command, "FT.SEARCH", index);
    command.addAll(queryArguments());
    add(command, "NOCONTENT", "LIMIT", 0, limit);
    if (sortBy != null) {
      add(command, "SORTBY", sortBy.name(), sortBy.ascending() ? "ASC" : "DESC");
    }
    return command;
  }

  @Override
  public String toString() {
    return query + " " + vectors + " " + sortBy + " LIMIT " + limit;
  }

  private static void add(List<Bytes> command, Object... words) {
    for (Object word : words) {
      command.add(Bytes.utf8(word.toString()));
    }
  }
}
