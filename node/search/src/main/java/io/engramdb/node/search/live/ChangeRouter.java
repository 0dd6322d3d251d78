package io.engramdb.node.search.live;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.shard.KeyChangeListener;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes a shard's key changes to the indexes that they concern. A write does no work for the other
 * indexes. Shard thread only.
 */
final class ChangeRouter implements KeyChangeListener {
  private List<LiveIndex> indexes = List.of();

  /** Built at the first change, because definitions often arrive in bulk. */
  private @Nullable PrefixTable<LiveIndex> byPrefix;

  /** Includes every index that has noted keys. */
  private final List<LiveIndex> pending = new ArrayList<>();

  void route(Collection<LiveIndex> all) {
    indexes = List.copyOf(all);
    byPrefix = null;
    pending.removeIf(LiveIndex::isClosed);
  }

  /** Makes an index queue its changes when the record ends. */
  void markPending(LiveIndex index) {
    if (!index.pending) {
      index.pending = true;
      pending.add(index);
    }
  }

  /** The memory of the changed keys that no queue has taken yet. */
  long notedBytes() {
    long bytes = 0;
    for (int i = 0; i < pending.size(); i++) {
      IndexFeed feed = pending.get(i).feed();
      bytes += feed == null ? 0 : feed.notedBytes();
    }
    return bytes;
  }

  @Override
  public void changing(int database, Entry entry) {
    forEachFeed(database, entry, IndexFeed::changing);
  }

  @Override
  public void added(int database, Entry entry) {
    forEachFeed(database, entry, (feed, added) -> expect(feed, added, 1));
  }

  @Override
  public void removing(int database, Entry entry) {
    forEachFeed(database, entry, (feed, removed) -> expect(feed, removed, -1));
  }

  private static void expect(IndexFeed feed, Entry entry, int documents) {
    if (feed.documents.hasType(entry)) {
      feed.account.expect(documents);
    }
  }

  private void forEachFeed(int database, Entry entry, BiConsumer<IndexFeed, Entry> action) {
    if (database != 0) {
      return;
    }
    if (byPrefix == null) {
      byPrefix = new PrefixTable<>(indexes, index -> index.definition.prefixes());
    }
    ByteRange key = entry.keyRange();
    PrefixTable.Match<LiveIndex> match = byPrefix.find(key.array(), key.offset(), key.length());
    for (; match != null; match = match.next()) {
      IndexFeed feed = match.value().feed();
      if (feed != null) {
        action.accept(feed, entry);
      }
    }
  }

  @Override
  public void recordEnded(long number) {
    for (int i = 0; i < pending.size(); i++) {
      if (hasChanges(pending.get(i))) {
        pending.get(i).queueChanges();
      }
    }
    for (int i = pending.size() - 1; i >= 0; i--) {
      LiveIndex index = pending.get(i);
      if (!hasChanges(index)) {
        index.pending = false;
        pending.set(i, pending.getLast());
        pending.removeLast();
      }
    }
  }

  private static boolean hasChanges(LiveIndex index) {
    IndexFeed feed = index.feed();
    return feed != null && (feed.notedCount() > 0 || !feed.newest().complete());
  }

  @Override
  public void changingAll(int database) {
    if (database == 0) {
      indexes.forEach(index -> index.reset(SharedIndex.Ending.DELETE_FILES));
    }
  }

  @Override
  public void discarded() {
    indexes.forEach(LiveIndex::reload);
  }

  @Override
  public void reloaded() {
    discarded();
  }
}
