package io.engramdb.node.restore;

import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.FileCipher;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.time.Occurrence;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What to restore.
 *
 * @param urls one store, one folder of RDB files, or several RDB files
 * @param snapshot the path of a snapshot; null for the newest
 * @param target how far to replay the archived log; null for no replay
 * @param beforeCommand ends the replay before the last execution of this command
 * @param allowsPartialTransactions restores snapshots that disagree, if no archive aligns them
 */
public record RestoreRequest(
    List<StoreUrl> urls,
    @Nullable String snapshot,
    @Nullable RestoreTarget target,
    @Nullable String beforeCommand,
    @Nullable String history,
    @Nullable String keyPattern,
    Occurrence occurrence,
    boolean allowsPartialTransactions) {

  /** Refuses a time that occurred more than once. */
  public RestoreRequest(
      List<StoreUrl> urls,
      @Nullable String snapshot,
      @Nullable RestoreTarget target,
      @Nullable String beforeCommand,
      @Nullable String history,
      @Nullable String keyPattern) {
    this(urls, snapshot, target, beforeCommand, history, keyPattern, Occurrence.ONLY, false);
  }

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

  /** Adds a cluster's {@code data-key-file} to the encrypted directories that name no key. */
  public RestoreRequest withDataKey(@Nullable Path dataKeyFile) throws IOException {
    List<StoreUrl> keyed = new ArrayList<>();
    for (StoreUrl url : urls) {
      StoreUrl candidate = url.withDataKey(dataKeyFile);
      boolean needed = !candidate.equals(url) && FileCipher.anyEncrypted(Path.of(url.place()));
      keyed.add(needed ? candidate : url);
    }
    return new RestoreRequest(
        keyed,
        snapshot,
        target,
        beforeCommand,
        history,
        keyPattern,
        occurrence,
        allowsPartialTransactions);
  }

  private static RestoreRequest replay(StoreUrl store, RestoreTarget target) {
    return new RestoreRequest(List.of(store), null, target, null, null, null);
  }
}
