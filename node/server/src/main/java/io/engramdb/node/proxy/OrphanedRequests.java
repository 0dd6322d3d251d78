package io.engramdb.node.proxy;

import io.engramdb.node.base.MemoryBudget;
import java.util.LinkedHashSet;
import org.jspecify.annotations.NullMarked;

/**
 * The ended links whose last request may still commit across shards, by their tags. As on one
 * server, a transaction outlives its client, but only until the endpoint asks for its outcome.
 */
@NullMarked
final class OrphanedRequests {
  /** Forgetting a link is safe: it cancels a request whose reply nobody has received. */
  private static final int MAX_LINKS = 4096;

  private static final int ENTRY_BYTES = 80;

  private final MemoryBudget budget;
  private final LinkedHashSet<Long> tags = new LinkedHashSet<>();

  OrphanedRequests(MemoryBudget budget) {
    this.budget = budget;
  }

  void add(long tag) {
    if (tags.add(tag)) {
      budget.charge(MemoryBudget.Use.CLIENTS, ENTRY_BYTES);
    }
    if (tags.size() > MAX_LINKS) {
      fence(tags.getFirst());
    }
  }

  boolean mayCommit(long tag) {
    return tags.contains(tag);
  }

  void fence(long tag) {
    if (tags.remove(tag)) {
      budget.charge(MemoryBudget.Use.CLIENTS, -ENTRY_BYTES);
    }
  }
}
