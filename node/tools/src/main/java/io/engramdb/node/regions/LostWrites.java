package io.engramdb.node.regions;

import io.engramdb.node.base.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recent conflicts that some regions have recorded.
 *
 * @param notQueried the group's other regions. Only the region of the later write records one
 * @param total the writes that the present primaries have counted, listed or not
 * @param conflicts the newest comes first
 * @param problems why regions or shards are missing
 */
public record LostWrites(
    List<String> regions,
    List<String> notQueried,
    long total,
    List<Conflict> conflicts,
    List<String> problems) {

  /** The latest of the {@code writes} on a key that one region has lost to another. */
  public record Conflict(
      int database, Bytes keyPrefix, int keyLength, Write lost, Write winner, long writes) {

    long latestMs() {
      return Math.max(lost.timeMs, winner.timeMs);
    }
  }

  /** What is unknown is null, or 0 for the time. */
  public record Write(@Nullable String region, long timeMs, @Nullable String command) {}
}
