package io.engramdb.node.search.model;

/**
 * The configurable limits of a query.
 *
 * @param minPrefix a prefix, suffix or infix of fewer bytes matches nothing
 * @param maxExpansions how many of a shard's words or tags one pattern or fuzzy word may match
 * @param maxResults bounds the offset and the count of a search's LIMIT
 * @param tanhFactor BM25STD.TANH divides scores by it, unless the query has its own
 */
public record QueryLimits(int minPrefix, int maxExpansions, int maxResults, int tanhFactor) {
  public static final int MAX_TANH_FACTOR = 10_000;
  public static final int UNLIMITED = Integer.MAX_VALUE;
  public static final QueryLimits STANDARD = new QueryLimits(2, UNLIMITED, 1_000_000, 4);

  /** Fails a query instead of leaving out matches. */
  public static void checkExpansions(int count, int maxExpansions) {
    if (count > maxExpansions) {
      throw SearchErrors.of(
          "ERR A pattern or fuzzy word matches more than "
              + maxExpansions
              + " terms. Make it more specific, or raise MAXEXPANSIONS");
    }
  }
}
