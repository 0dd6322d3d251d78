package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.search.model.ContentNeeds;
import io.engramdb.node.search.model.Hit;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchJob;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies the documents of a selection in slices, all as they were when the index selected them: a
 * document that is about to change is copied first. Shard thread only.
 */
final class HitLoader implements IndexFeed.Watcher, AutoCloseable {
  private static final int SLICE_HITS = 1024;
  private static final int SLICE_BYTES = 1 << 20;

  /** The objects of a copy. */
  private static final int COPY_BYTES = 160;

  /** Consecutive hits with their documents. It belongs to one thread at a time. */
  record Slice(List<Hit> hits, List<DocumentCopy> documents, long sizeBytes) {
    boolean isCold() {
      return documents.stream().anyMatch(DocumentCopy::isCold);
    }

    /** Passes the hits on, and frees the copies. Blocks while it reads cold values. */
    void addTo(SearchJob.PartBuilder<?> builder, QueryBudget budget) {
      try {
        for (int i = 0; i < hits.size(); i++) {
          if (documents.get(i).isCold()) {
            budget.checkTime();
          }
          builder.add(hits.get(i), Objects.requireNonNull(documents.get(i).read()));
        }
      } finally {
        documents.forEach(DocumentCopy::close);
        budget.release(sizeBytes);
      }
    }
  }

  private final IndexFeed feed;
  private final ContentNeeds needs;
  private final QueryBudget budget;
  private final Map<Bytes, DocumentCopy> saved = new HashMap<>();
  private List<Hit> hits = List.of();
  private int position;

  /** The keys of the hits that have not been copied; null while any key may become a hit. */
  private @Nullable Set<Bytes> pending;

  /** Why a document could not be saved. The write that changes it must not notice. */
  private @Nullable CommandError refusal;

  HitLoader(IndexFeed feed, ContentNeeds needs, QueryBudget budget) {
    this.feed = feed;
    this.needs = needs;
    this.budget = budget;
  }

  /** Sets the hits, none of which may have changed unless this loader watched. */
  void load(List<Hit> selected, Set<Bytes> keys) {
    hits = selected;
    pending = keys;
  }

  @Override
  public void changing(Bytes key, Entry entry) {
    if (refusal == null && (pending == null || pending.remove(key)) && !saved.containsKey(key)) {
      try {
        DocumentCopy copy = copy(entry);
        if (copy != null) {
          saved.put(key, copy);
        }
      } catch (CommandError error) {
        refusal = error;
      }
    }
  }

  private @Nullable DocumentCopy copy(Entry entry) {
    DocumentCopy copy = feed.documents.copy(entry, needs);
    if (copy != null) {
      try {
        budget.reserve(COPY_BYTES + copy.sizeBytes());
      } catch (CommandError error) {
        copy.close();
        throw error;
      }
    }
    return copy;
  }

  int count() {
    return hits.size();
  }

  boolean hasNext() {
    return position < hits.size();
  }

  Slice next() {
    if (refusal != null) {
      throw refusal;
    }
    int first = position;
    List<DocumentCopy> documents = new ArrayList<>();
    long sizeBytes = 0;
    try {
      while (hasNext() && documents.size() < SLICE_HITS && sizeBytes < SLICE_BYTES) {
        documents.add(take(hits.get(position++).key()));
        sizeBytes += COPY_BYTES + documents.getLast().sizeBytes();
      }
    } catch (RuntimeException e) {
      documents.forEach(DocumentCopy::close);
      throw e;
    }
    return new Slice(hits.subList(first, position), documents, sizeBytes);
  }

  private DocumentCopy take(Bytes key) {
    if (pending != null) {
      pending.remove(key);
    }
    DocumentCopy copy = saved.remove(key);
    Entry entry = copy == null ? feed.documents.find(key) : null;
    return Objects.requireNonNull(entry == null ? copy : copy(entry), "a hit has no document");
  }

  @Override
  public void close() {
    feed.unwatch(this);
    saved.values().forEach(DocumentCopy::close);
    saved.clear();
  }
}
