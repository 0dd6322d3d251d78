package io.engramdb.node.search.model;

import java.util.List;

/**
 * A parsed FT.SEARCH or FT.AGGREGATE. Every shard parses the same request and computes a part, and
 * the node that the client asked merges the parts. A job is immutable, and any thread may use it.
 *
 * @param <P> one shard's part
 * @param <R> the merged result
 */
public interface SearchJob<P, R> {

  Selection selection();

  ContentNeeds needs();

  /** So many leading hits need no content. They are still added, with any content. */
  default int hitsWithoutContent() {
    return 0;
  }

  /** Whether a few small hits are sure to make a part quickly, so the shard thread may do it. */
  default boolean buildsInLinearTime() {
    return true;
  }

  /** The request's TIMEOUT, where 0 means none; -1 if it has no such argument. */
  long timeoutMs();

  /**
   * Starts a shard's part. A search that runs again starts a new one.
   *
   * @param total see {@link Hits#total}
   */
  PartBuilder<P> newPart(long total, QueryBudget budget);

  byte[] encode(P part, QueryBudget budget);

  P decode(byte[] encoded, QueryBudget budget);

  /** The parts are in the same order for equal requests, so that ties do not disturb paging. */
  R merge(List<P> parts, QueryBudget budget);

  /** Receives the hits in their order, on one thread at a time. */
  interface PartBuilder<P> {
    void add(Hit hit, Content content);

    P build();
  }
}
