package io.engramdb.node.restore;

import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.restore.RestoreTarget;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What to restore.
 *
 * @param urls one store, one folder of RDB files, or several RDB files
 * @param snapshot the path of a snapshot; null for the newest
 * @param target how far to replay the archived log; null for no replay
 * @param beforeCommand ends the replay before the last execution of this command
 */
public record RestoreRequest(
    List<StoreUrl> urls,
    @Nullable String snapshot,
    @Nullable RestoreTarget target,
    @Nullable String beforeCommand,
    @Nullable String history,
    @Nullable String keyPattern) {

  /** Restores RDB files, or the newest snapshot of each shard. */
  public static RestoreRequest of(List<StoreUrl> urls) {
    return new RestoreRequest(urls, null, null, null, null, null);
  }

  public static RestoreRequest at(StoreUrl store, Instant time) {
    return replay(store, new RestoreTarget.Time(time.toEpochMilli()));
  }

  /** Restores everything that is archived. */
  public static RestoreRequest newest(StoreUrl store) {
    return replay(store, new RestoreTarget.Newest());
  }

  private static RestoreRequest replay(StoreUrl store, RestoreTarget target) {
    return new RestoreRequest(List.of(store), null, target, null, null, null);
  }
}
