package io.engramdb.snapshot.store;

import io.engramdb.snapshot.archive.LogArchive;
import org.jspecify.annotations.NullMarked;

/**
 * A snapshot of which only the path is known.
 *
 * @param cold whether its manifest is in a cold storage class; otherwise that is damaged
 */
@NullMarked
public record UnreadableSnapshot(String path, String reason, boolean cold) {
  public boolean belongsTo(LogArchive.History history) {
    return path.contains("/" + history + "/");
  }

  /** Whether it is what a restored cluster began with. */
  public boolean isSeed() {
    return path.matches(".*-seed-[0-9a-f]{8}");
  }
}
