package io.engramdb.node.search.query;

import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.SearchErrors;

/** The forms in which EXPANDER lets a word match, besides itself. */
enum Expander {
  DEFAULT,
  SBSTEM,
  SYNONYM,
  PHONETIC;

  static Expander named(String name) {
    for (Expander each : values()) {
      if (each.name().equalsIgnoreCase(name)) {
        return each;
      }
    }
    throw SearchErrors.of("No such expander " + name);
  }

  boolean usesSynonyms() {
    return this == DEFAULT || this == SYNONYM;
  }

  /** Removes a word's stem and sound, unless this expander uses them. */
  Query.Word restrict(Query.Word word) {
    return this == DEFAULT
        ? word
        : new Query.Word(
            word.fields(),
            word.word(),
            word.verbatim() || this != SBSTEM,
            word.phonetic() && this == PHONETIC,
            word.synonyms());
  }
}
