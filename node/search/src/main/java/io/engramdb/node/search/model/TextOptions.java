package io.engramdb.node.search.model;

/**
 * valkey-search's MINSTEMSIZE and PUNCTUATION.
 *
 * @param minStemBytes shorter words of a document are indexed only as they are
 * @param punctuation the ASCII characters that separate words, besides white space
 */
public record TextOptions(int minStemBytes, String punctuation) {
  public static final TextOptions DEFAULT = new TextOptions(4, "!\"#$%&'()*+,-./:;<=>?@[]^`{|}~");

  public boolean hasDefaultPunctuation() {
    return punctuation.equals(DEFAULT.punctuation);
  }
}
