package io.engramdb.node.search.model;

import org.jspecify.annotations.Nullable;

/** The languages of text. Chinese is split into characters, and the others have a stemmer. */
public enum Language {
  ENGLISH,
  ARABIC,
  ARMENIAN,
  BASQUE,
  CATALAN,
  CHINESE,
  DANISH,
  DUTCH,
  FINNISH,
  FRENCH,
  GERMAN,
  GREEK,
  HINDI,
  HUNGARIAN,
  INDONESIAN,
  IRISH,
  ITALIAN,
  LITHUANIAN,
  NEPALI,
  NORWEGIAN,
  PORTUGUESE,
  ROMANIAN,
  RUSSIAN,
  SERBIAN,
  SPANISH,
  SWEDISH,
  TAMIL,
  TURKISH,
  YIDDISH;

  /** Finds a language by its English name, in any case. */
  public static @Nullable Language named(String name) {
    for (Language language : values()) {
      if (language.name().equalsIgnoreCase(name)) {
        return language;
      }
    }
    return null;
  }
}
