package io.engramdb.node.shard;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Tells whether a shard has loaded its keys, but cannot serve a feature until that has rebuilt its
 * indexes. Such a replica is not ready, and such a primary looks for a successor. Shard thread
 * only.
 */
@NullMarked
public final class IndexRebuilds {
  /** The indexes of one feature. */
  public interface Source {
    /** Must be false for work that all members do at once, such as building a new index. */
    boolean isRebuilding();

    /** Whether every index can answer: none has failed, and none lacks documents. */
    default boolean isComplete() {
      return !isRebuilding();
    }

    /** Grows while a rebuild makes progress. */
    long readBytes();
  }

  private final List<Source> sources = new ArrayList<>();

  public void add(Source source) {
    sources.add(source);
  }

  public boolean isRunning() {
    return sources.stream().anyMatch(Source::isRebuilding);
  }

  public boolean areComplete() {
    return sources.stream().allMatch(Source::isComplete);
  }

  public long readBytes() {
    return sources.stream().mapToLong(Source::readBytes).sum();
  }
}
