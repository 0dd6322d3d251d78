package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.IndexDefinition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The words that an index leaves out of documents and queries. */
public final class StopWords {
  private static final Set<Bytes> DEFAULT =
      fold(
          List.of(
              ("a an and are as at be but by for if in into is it no not of on or such that the "
                      + "their then there these they this to was will with")
                  .split(" ", -1)));

  private final Set<Bytes> words;

  public StopWords(IndexDefinition definition) {
    List<String> declared = definition.stopWords();
    words = declared == null ? DEFAULT : fold(declared);
  }

  private static Set<Bytes> fold(List<String> words) {
    Set<Bytes> folded = new HashSet<>();
    for (String word : words) {
      folded.add(CaseFolding.fold(Bytes.utf8(word)));
    }
    folded.remove(Bytes.EMPTY);
    return folded;
  }

  public List<Bytes> sorted() {
    return words.stream().sorted().toList();
  }

  public boolean contains(Bytes foldedWord) {
    return words.contains(foldedWord);
  }

  /** The default list is shared, and so costs nothing. */
  @SuppressWarnings("ReferenceEquality")
  long heapBytes() {
    return words == DEFAULT ? 0 : words.stream().mapToLong(word -> 64L + word.length()).sum();
  }
}
