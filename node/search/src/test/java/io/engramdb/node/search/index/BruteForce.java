package io.engramdb.node.search.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.IndexDefinition.KeyType;
import io.engramdb.node.search.model.Selection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers the searches of {@link RandomSearches} by testing every document. */
@NullMarked
public final class BruteForce {
  private static final Comparator<SampleDocument> BY_KEY =
      Comparator.comparing(document -> Bytes.utf8(document.key()));

  private final Map<String, SampleDocument> documents = new HashMap<>();

  public void put(SampleDocument document) {
    documents.put(document.key(), document);
  }

  public void remove(String key) {
    documents.remove(key);
  }

  /** The indexed documents among the visible keys. */
  public List<SampleDocument> documents(Predicate<String> visibleKeys) {
    return documents.values().stream()
        .filter(document -> document.indexed() && visibleKeys.test(document.key()))
        .toList();
  }

  /** The keys of all matches, beyond the limit too. They are in order if the search has one. */
  public List<String> matches(SampleSearch search, Predicate<String> visibleKeys) {
    List<SampleDocument> matches = filtered(search, visibleKeys);
    SampleSearch.Nearest nearest = search.nearest();
    if (nearest != null) {
      matches = matches.subList(0, Math.min(nearest.k(), matches.size()));
    }
    Selection.SortBy sortBy = search.sortBy();
    if (sortBy != null) {
      matches = matches.stream().sorted(order(sortBy, nearest).thenComparing(BY_KEY)).toList();
    }
    return matches.stream().map(SampleDocument::key).toList();
  }

  /** Asserts that a reply's total and keys are right. */
  public void check(
      SampleSearch search, Predicate<String> visibleKeys, long total, List<String> keys) {
    List<String> matches = matches(search, visibleKeys);
    int shown = Math.min(search.limit(), matches.size());
    assertEquals(matches.size(), total, () -> "the total of " + search);
    assertEquals(shown, keys.size(), search::toString);
    assertEquals(shown, Set.copyOf(keys).size(), () -> search + " repeats a key: " + keys);
    if (!search.isOrdered()) {
      assertTrue(Set.copyOf(matches).containsAll(keys), () -> search + " found " + keys);
    } else if (!cutsATie(search, visibleKeys)) {
      assertEquals(matches.subList(0, shown), keys, search::toString);
    }
  }

  /** The squared distance of two vectors. */
  static double distance(String vector, String other) {
    String[] left = vector.split(",", -1);
    String[] right = other.split(",", -1);
    double sum = 0;
    for (int i = 0; i < left.length; i++) {
      sum += Math.pow(Integer.parseInt(left[i]) - Integer.parseInt(right[i]), 2);
    }
    return sum;
  }

  static double number(String text) {
    return Double.parseDouble(text.replace("inf", "Infinity"));
  }

  /** Under KNN, the documents with a vector, nearest first. */
  private List<SampleDocument> filtered(SampleSearch search, Predicate<String> visibleKeys) {
    SampleSearch.Nearest nearest = search.nearest();
    List<SampleDocument> matches = documents(visibleKeys).stream().filter(search.filter()).toList();
    if (nearest == null) {
      return matches;
    }
    return matches.stream()
        .filter(document -> !document.values(nearest.field()).isEmpty())
        .map(document -> Map.entry(distance(document, nearest), document))
        .sorted(
            Map.Entry.<Double, SampleDocument>comparingByKey()
                .thenComparing(Map.Entry::getValue, BY_KEY))
        .map(Map.Entry::getValue)
        .toList();
  }

  /** Whether the k-th and the next document are equally near, so that either is right. */
  private boolean cutsATie(SampleSearch search, Predicate<String> visibleKeys) {
    SampleSearch.Nearest nearest = search.nearest();
    if (nearest == null || nearest.k() == 0) {
      return false;
    }
    List<SampleDocument> all = filtered(search, visibleKeys);
    return all.size() > nearest.k()
        && distance(all.get(nearest.k() - 1), nearest) == distance(all.get(nearest.k()), nearest);
  }

  private static double distance(SampleDocument document, SampleSearch.Nearest nearest) {
    return distance(document.values(nearest.field()).getFirst(), nearest.vector());
  }

  private static Comparator<SampleDocument> order(
      Selection.SortBy sortBy, SampleSearch.@Nullable Nearest nearest) {
    if (nearest != null && sortBy.name().equals(SampleSearch.DISTANCE)) {
      return directed(sortBy, document -> distance(document, nearest));
    }
    Comparator<SampleDocument> present =
        RandomSearches.NUMBERS.contains(sortBy.name())
            ? directed(sortBy, document -> number(document.values(sortBy.name()).getFirst()) + 0.0)
            : directed(sortBy, document -> sortText(document, sortBy.name()));
    return (a, b) -> {
      boolean aMissing = a.values(sortBy.name()).isEmpty();
      boolean bMissing = b.values(sortBy.name()).isEmpty();
      return aMissing || bMissing ? Boolean.compare(aMissing, bMissing) : present.compare(a, b);
    };
  }

  private static <T extends Comparable<T>> Comparator<SampleDocument> directed(
      Selection.SortBy sortBy, Function<SampleDocument, T> key) {
    return sortBy.ascending() ? Comparator.comparing(key) : Comparator.comparing(key).reversed();
  }

  private static Bytes sortText(SampleDocument document, String field) {
    if (document.keyType() == KeyType.JSON) {
      return Bytes.utf8(document.values(field).getFirst());
    }
    String text = String.join(",", document.values(field));
    return Bytes.utf8(field.equals("title") ? text.toLowerCase(Locale.ROOT) : text);
  }
}
