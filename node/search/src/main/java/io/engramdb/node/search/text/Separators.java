package io.engramdb.node.search.text;

import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.TextOptions;

/** The bytes at which the words of an index end. Immutable. */
public final class Separators {
  public static final Separators SPACES = new Separators("");

  static final Separators DEFAULT = new Separators(TextOptions.DEFAULT.punctuation());

  private final boolean[] table = new boolean[256];

  private Separators(String punctuation) {
    for (char c : (" \t\n\13\f\r" + punctuation).toCharArray()) {
      table[c] = true;
    }
  }

  public static Separators of(IndexDefinition definition) {
    TextOptions options = definition.text();
    return options.hasDefaultPunctuation() ? DEFAULT : new Separators(options.punctuation());
  }

  public boolean contains(byte b) {
    return table[b & 0xff];
  }

  /** A backslash that is punctuation still escapes a separator. */
  boolean separatesAt(byte[] text, int offset) {
    byte b = text[offset];
    return contains(b) && (b != '\\' || offset + 1 == text.length || !contains(text[offset + 1]));
  }
}
