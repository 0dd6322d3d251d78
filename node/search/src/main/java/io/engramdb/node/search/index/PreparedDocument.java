package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.text.AnalyzedText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What {@link Index#prepare} has made of a key, for one {@link Index#put} on the same index. */
public final class PreparedDocument {
  private final Bytes key;
  private final @Nullable Admitted parsed;
  private final IndexStatistics.@Nullable Failure failure;

  /** A document that the index admits. */
  sealed interface Admitted {}

  /** A document that the loaded image has in this state, apart from the changes. */
  record Unchanged(int document, List<FieldIndex.Change> changes) implements Admitted {}

  /** All values of a document. */
  static final class Parsed implements Admitted {
    final FieldIndex.@Nullable Change[] changes;
    final AnalyzedText text;
    final double score;
    final long fingerprint;

    Parsed(
        FieldIndex.@Nullable Change[] changes, AnalyzedText text, double score, long fingerprint) {
      this.fingerprint = fingerprint;
      this.changes = changes;
      this.text = text;
      this.score = score;
    }
  }

  PreparedDocument(
      Bytes key, @Nullable Admitted parsed, IndexStatistics.@Nullable Failure failure) {
    this.key = key;
    this.parsed = parsed;
    this.failure = failure;
  }

  public Bytes key() {
    return key;
  }

  /** False if the key fails the index's filter, has another type, or has an invalid value. */
  public boolean isIndexed() {
    return parsed != null;
  }

  /** Describes the value that excludes the key, or that searches cannot find in it. */
  public IndexStatistics.@Nullable Failure failure() {
    return failure;
  }

  @Nullable Admitted parsed() {
    return parsed;
  }
}
