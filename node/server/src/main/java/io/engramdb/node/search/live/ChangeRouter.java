package io.engramdb.node.search.live;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.shard.KeyChangeListener;
import java.util.Collection;
import java.util.List;

/** Passes a shard's key changes to the indexes that they concern. Shard thread only. */
final class ChangeRouter implements KeyChangeListener {
  private List<LiveIndex> indexes = List.of();

  void route(Collection<LiveIndex> all) {
    indexes = List.copyOf(all);
  }

  /** The memory of the changed keys that no queue has taken yet. */
  long notedBytes() {
    long bytes = 0;
    for (int i = 0; i < indexes.size(); i++) {
      IndexFeed feed = indexes.get(i).feed();
      bytes += feed == null ? 0 : feed.notedBytes();
    }
    return bytes;
  }

  @Override
  public void changing(int database, Entry entry) {
    for (int i = 0; database == 0 && i < indexes.size(); i++) {
      IndexFeed feed = indexes.get(i).feed();
      if (feed != null && feed.documents.matchesPrefix(entry)) {
        feed.changing(entry);
      }
    }
  }

  @Override
  public void added(int database, Entry entry) {
    expect(database, entry, 1);
  }

  @Override
  public void removing(int database, Entry entry) {
    expect(database, entry, -1);
  }

  private void expect(int database, Entry entry, int documents) {
    for (int i = 0; database == 0 && i < indexes.size(); i++) {
      IndexFeed feed = indexes.get(i).feed();
      if (feed != null && feed.documents.covers(entry)) {
        feed.account.expect(documents);
      }
    }
  }

  @Override
  public void recordEnded(long number) {
    for (int i = 0; i < indexes.size(); i++) {
      IndexFeed feed = indexes.get(i).feed();
      if (feed != null && (feed.notedCount() > 0 || !feed.newest().complete())) {
        indexes.get(i).queueChanges();
      }
    }
  }

  @Override
  public void changingAll(int database) {
    if (database == 0) {
      indexes.forEach(index -> index.reset(SharedIndex.Ending.DELETE_GRAPHS));
    }
  }

  @Override
  public void discarded() {
    indexes.forEach(index -> index.reset(SharedIndex.Ending.SAVE_GRAPHS));
  }

  @Override
  public void reloaded() {
    discarded();
  }
}
