package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Query;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Text search by brute force, with BM25STD. Words are in lower case, and "the" is a stop word. */
final class TextModel {
  /** One value of a field. */
  record Value(Field field, List<String> words) {}

  /** A document's values without stop words, and its terms' weighted counts. Stems start with +. */
  private record Document(List<Value> values, Map<String, Double> frequencies, double length) {}

  private final SortedMap<Integer, Document> documents = new TreeMap<>();
  private final Map<String, Integer> documentCounts = new HashMap<>();

  void put(int id, List<Value> values) {
    remove(id);
    List<Value> kept = new ArrayList<>();
    Map<String, Double> frequencies = new HashMap<>();
    double length = 0;
    for (Value value : values) {
      kept.add(new Value(value.field(), withoutStopWords(value.words())));
      double weight = ((FieldType.Text) value.field().type()).weight();
      for (String word : kept.getLast().words()) {
        length += weight;
        frequencies.merge(word, weight, Double::sum);
        if (stemmed(value.field()) && stemTerm(word) != null) {
          frequencies.merge(stemTerm(word), weight, Double::sum);
        }
      }
    }
    documents.put(id, new Document(kept, frequencies, length));
    frequencies.keySet().forEach(term -> documentCounts.merge(term, 1, Integer::sum));
  }

  void remove(int id) {
    Document old = documents.remove(id);
    if (old != null) {
      for (String term : old.frequencies().keySet()) {
        documentCounts.compute(term, (_, count) -> count == 1 ? null : count - 1);
      }
    }
  }

  int size() {
    return documents.size();
  }

  long termCount() {
    return documentCounts.size();
  }

  long recordCount() {
    return documentCounts.values().stream().mapToLong(count -> count).sum();
  }

  /** The scores of the matches. */
  SortedMap<Integer, Double> search(Query.TextQuery query) {
    double meanLength = documents.values().stream().mapToDouble(Document::length).sum() / size();
    Predicate<String> test = expansionTest(query);
    SortedMap<Integer, Double> scores = new TreeMap<>();
    documents.forEach(
        (id, document) -> {
          for (String term : matchingTerms(query, test, document)) {
            double n = documentCounts.get(term);
            double f = document.frequencies().get(term);
            double idf = Math.log(1 + (size() - n + 0.5) / (n + 0.5));
            double score =
                idf * f * 2.2 / (f + 1.2 * (0.25 + 0.75 * document.length() / meanLength));
            scores.merge(id, score, test == null ? Double::sum : Math::max);
          }
        });
    return scores;
  }

  private static List<String> matchingTerms(
      Query.TextQuery query, Predicate<String> test, Document document) {
    List<String> terms = new ArrayList<>();
    for (Value value : document.values()) {
      if (query.fields() != null && !query.fields().contains(value.field())) {
        continue;
      }
      if (query instanceof Query.Phrase phrase) {
        List<String> words =
            withoutStopWords(phrase.words().stream().map(Bytes::toString).toList());
        if (Collections.indexOfSubList(value.words(), words) >= 0) {
          return words;
        }
      } else if (query instanceof Query.Word word) {
        value.words().forEach(found -> addForms(word, found, value.field(), terms));
      } else {
        value.words().stream().filter(test).forEach(terms::add);
      }
    }
    return terms.stream().distinct().toList();
  }

  private static void addForms(Query.Word query, String found, Field field, List<String> terms) {
    String wanted = query.word().toString();
    if (found.equals(wanted)) {
      terms.add(found);
    }
    if (!query.verbatim() && stemmed(field) && !wanted.equals("the")) {
      if (found.equals(stem(wanted))) {
        terms.add(found);
      }
      if (("+" + stem(wanted)).equals(stemTerm(found))) {
        terms.add(stemTerm(found));
      }
    }
  }

  private static Predicate<String> expansionTest(Query.TextQuery query) {
    if (query instanceof Query.Fuzzy fuzzy) {
      Map<String, Integer> known = new HashMap<>();
      String wanted = fuzzy.word().toString();
      return word -> known.computeIfAbsent(word, _ -> distance(word, wanted)) <= fuzzy.distance();
    }
    if (!(query instanceof Query.Words words)) {
      return null;
    }
    String text = words.pattern().text().toString();
    return switch (words.pattern().kind()) {
      case EXACT -> text::equals;
      case PREFIX -> word -> word.startsWith(text);
      case SUFFIX -> word -> word.endsWith(text);
      case INFIX -> word -> word.contains(text);
      case WILDCARD ->
          Pattern.compile(text.replace("?", ".").replace("*", ".*")).asMatchPredicate();
    };
  }

  private static int distance(String a, String b) {
    int[][] cost = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        cost[i][j] =
            i == 0 || j == 0
                ? i + j
                : Math.min(
                    cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1),
                    Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
      }
    }
    return cost[a.length()][b.length()];
  }

  private static List<String> withoutStopWords(List<String> words) {
    return words.stream().filter(word -> !word.equals("the")).toList();
  }

  private static boolean stemmed(Field field) {
    return !((FieldType.Text) field.type()).noStem();
  }

  private static String stem(String word) {
    return Stemming.stem(Bytes.utf8(word), Language.ENGLISH).toString();
  }

  private static String stemTerm(String word) {
    return Bytes.utf8(word).length() < 4 || stem(word).equals(word) ? null : "+" + stem(word);
  }
}
