package io.engramdb.node.restore;

import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The open stores of all shards that a cluster has or had, for tools that only read them. */
@NullMarked
public final class ShardArchives implements AutoCloseable {
  private final RestoreSource source;

  /**
   * The store of one shard.
   *
   * @param removedMs since when it has owned no slots; {@link Long#MAX_VALUE} if it still exists
   */
  public record Shard(SnapshotStore store, long removedMs) {}

  private ShardArchives(RestoreSource source) {
    this.source = source;
  }

  /** Finds the shards' stores as a point-in-time restore does. */
  public static ShardArchives open(StoreUrl url, Consumer<String> notes) throws IOException {
    return new ShardArchives(RestoreSource.open(StoreRoot.storesToRestore(url, true, notes)));
  }

  public List<Shard> shards() throws IOException {
    Map<SnapshotStore, Long> removals = source.removals();
    return source.stores().stream()
        .map(store -> new Shard(store, removals.getOrDefault(store, Long.MAX_VALUE)))
        .toList();
  }

  @Override
  public void close() {
    source.close();
  }
}
