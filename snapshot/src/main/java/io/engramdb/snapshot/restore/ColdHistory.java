package io.engramdb.snapshot.restore;

import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.archive.LogArchive;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreWarnings;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/**
 * A history that cannot be planned, because a segment is in a cold storage class. The listing still
 * shows when it has ended.
 *
 * @param lastPutMs when its newest segment was stored
 */
@NullMarked
record ColdHistory(LogArchive.History history, long lastPutMs, StoreException failure) {
  /** S3 refuses the requests of a machine whose clock is further off. */
  private static final long MAX_SKEW_MS = Duration.ofMinutes(15).toMillis();

  /** Fails unless the history had ended before the target. */
  void requireUnneeded(RestoreTarget target) throws ArchiveException {
    if (!(target instanceof RestoreTarget.Time time) || time.ms() <= lastPutMs + MAX_SKEW_MS) {
      throw new ArchiveException(
          "%s may be the history to restore, unless --history names another: %s"
              .formatted(this, failure.getMessage()));
    }
  }

  void warn() {
    StoreWarnings.warn(this + " is in a cold storage class, and is not read");
  }

  @Override
  public String toString() {
    return history + " (archived until " + Instant.ofEpochMilli(lastPutMs) + ")";
  }
}
