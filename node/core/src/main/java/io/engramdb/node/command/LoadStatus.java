package io.engramdb.node.command;

/**
 * The progress of a start or a rebuild. It loads a snapshot and then replays the log, and the
 * figures describe the current phase.
 *
 * @param phase {@code snapshot} or {@code log}
 * @param startMs when the first phase began, in Unix milliseconds
 * @param totalBytes exact for a snapshot, and extrapolated from the records so far for the log
 * @param elapsedMs the duration of this phase so far
 */
public record LoadStatus(
    String phase, long startMs, long totalBytes, long loadedBytes, long elapsedMs) {

  public double percent() {
    return totalBytes == 0 ? 0 : 100.0 * loadedBytes / totalBytes;
  }

  /** As in Redis, the estimate is one second until something has been loaded. */
  public long etaSeconds() {
    return loadedBytes == 0
        ? 1
        : (long) (elapsedMs / 1000.0 * (totalBytes - loadedBytes) / loadedBytes);
  }
}
