package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Query;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Normalizes the words of a query, alike for searching and highlighting. */
final class QueryWords {
  private static final int SHORTEST_AFFIX_BYTES = 1;

  private QueryWords() {}

  /** Visits the text queries that are not negated. */
  static void forEachWanted(Query query, Consumer<Query.TextQuery> visitor) {
    switch (query) {
      case Query.TextQuery text -> visitor.accept(text);
      case Query.And and -> and.children().forEach(child -> forEachWanted(child, visitor));
      case Query.Or or -> or.children().forEach(child -> forEachWanted(child, visitor));
      case Query.Weighted weighted -> forEachWanted(weighted.child(), visitor);
      case Query.Optionally optional -> forEachWanted(optional.child(), visitor);
      default -> {}
    }
  }

  /** The folded words, without stop words. The empty phrase asks for the empty word. */
  static List<Bytes> ofPhrase(Query.Phrase phrase, StopWords stopWords) {
    if (phrase.words().isEmpty()) {
      return List.of(Bytes.EMPTY);
    }
    List<Bytes> words = new ArrayList<>();
    for (Bytes word : phrase.words()) {
      Bytes folded = CaseFolding.fold(word);
      if (!stopWords.contains(folded)) {
        words.add(folded);
      }
    }
    return Collections.unmodifiableList(words);
  }

  /** Returns null for a prefix, suffix or infix that is too short to match anything. */
  static @Nullable WordPattern pattern(Query.Pattern pattern) {
    boolean affix =
        pattern.kind() != Query.Pattern.Kind.EXACT && pattern.kind() != Query.Pattern.Kind.WILDCARD;
    if (affix && pattern.text().length() < SHORTEST_AFFIX_BYTES) {
      return null;
    }
    return WordPattern.of(new Query.Pattern(pattern.kind(), CaseFolding.fold(pattern.text())));
  }

  static EditDistance editDistance(Query.Fuzzy fuzzy) {
    return new EditDistance(CaseFolding.fold(fuzzy.word()), fuzzy.distance());
  }
}
