package io.engramdb.node.search.vector;

import io.engramdb.node.search.model.QueryBudget;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * One search. It walks the graph with ever wider beams until the result is complete, and scans as
 * soon as that is cheaper. A scan is exact.
 */
final class VectorQuery {
  /** Up to this many vectors are always scanned. */
  private static final int SMALL_SET = 2000;

  /** What a walk costs per place in its beam, in scanned vectors. */
  private static final int SCANS_PER_BEAM_PLACE = 25;

  private static final int WIDENING = 4;
  private static final int MIN_RANGE_BEAM = 64;

  private final FieldGraph graph;
  private final PreparedVector query;
  private final @Nullable RoaringBitmap allowed;
  private final QueryBudget budget;
  private final Scratch scratch = Scratch.get();

  /** Read before the walk, which may miss the nodes that are linked meanwhile. */
  private final LinkQueue.Position unlinked;

  private final long allowedCount;

  /** The estimated share of the nodes that have an allowed document. */
  private final double selectivity;

  private final double scanCost;

  VectorQuery(
      FieldGraph graph, PreparedVector query, @Nullable RoaringBitmap allowed, QueryBudget budget) {
    this.graph = graph;
    this.query = query;
    this.allowed = allowed;
    this.budget = budget;
    unlinked = graph.queue.head();
    int documents = Math.max(1, graph.owners.documentCount());
    allowedCount = allowed == null ? documents : allowed.getLongCardinality();
    selectivity = Math.min(1, (double) allowedCount / documents);
    int nodes = graph.nodes.size();
    scanCost = Math.max(selectivity * nodes, (double) Math.min(allowedCount, nodes));
  }

  Neighbors nearest(int k, int efRuntime) {
    var ranker = new Ranker(graph, scratch, query, k, Double.POSITIVE_INFINITY, allowed, budget);
    for (long width = Math.max(k, efRuntime); walk(width); width *= WIDENING) {
      offerBeam(ranker);
      if (ranker.isFull()) {
        return finishWalk(ranker);
      }
    }
    return scan(ranker);
  }

  Neighbors within(double radius, double epsilon) {
    var ranker = new Ranker(graph, scratch, query, Integer.MAX_VALUE, radius, allowed, budget);
    double boundary = radius + Math.abs(radius) * epsilon;
    long width = Math.max(MIN_RANGE_BEAM, graph.type.efRuntime());
    for (; walk(width); width *= WIDENING) {
      // The far end of a beam is its least reliable part.
      if (countBeamWithin(boundary) <= width / WIDENING) {
        offerBeam(ranker);
        return finishWalk(ranker);
      }
    }
    return scan(ranker);
  }

  /** Returns whether a walk was worth trying and has filled its beam. */
  private boolean walk(long width) {
    int entry = graph.entry;
    int linked = graph.linked;
    double walkCost = width * SCANS_PER_BEAM_PLACE / selectivity;
    double savedCost = scanCost * linked / Math.max(1, graph.nodes.size());
    if (graph.loading || entry == Nodes.NONE || scanCost <= SMALL_SET || walkCost >= savedCost) {
      return false;
    }
    RoaringBitmap documents = allowed;
    IntPredicate filter =
        documents == null ? null : node -> graph.owners.hasDocumentIn(node, documents);
    var walk = new Walk(graph, scratch, query.code, query.blob, filter);
    int start = walk.descend(entry, 0);
    walk.begin((int) width);
    walk.seed(start);
    // No graph guarantees a path to every node, but a stored vector must find itself.
    walk.seed(graph.nodes.find(query));
    // A filter may exclude the whole region around the query.
    return walk.run(0, (long) scanCost, budget) && scratch.beam.size() == width;
  }

  private int countBeamWithin(double distance) {
    int count = 0;
    for (int i = 0; i < scratch.beam.size(); i++) {
      count += Candidates.distance(~scratch.beam.get(i)) <= distance ? 1 : 0;
    }
    return count;
  }

  private void offerBeam(Ranker ranker) {
    for (int i = 0; i < scratch.beam.size(); i++) {
      ranker.offer(Candidates.node(~scratch.beam.get(i)));
    }
  }

  private Neighbors finishWalk(Ranker ranker) {
    scratch.beam.clear();
    unlinked.forEachRemaining(node -> offerIfAllowed(ranker, node));
    return ranker.finish();
  }

  private Neighbors scan(Ranker ranker) {
    scratch.beam.clear();
    if (allowed == null || allowedCount >= graph.nodes.end()) {
      for (int node = 0, end = graph.nodes.end(); node < end; node++) {
        offerIfAllowed(ranker, node);
      }
      return ranker.finish();
    }
    for (IntIterator documents = allowed.getIntIterator(); documents.hasNext(); ) {
      ranker.step();
      int document = documents.next();
      int only = graph.owners.onlyNode(document);
      if (only >= 0) {
        ranker.offer(only);
      } else {
        for (int node : graph.owners.nodes(document)) {
          ranker.offer(node);
        }
      }
    }
    return ranker.finish();
  }

  private void offerIfAllowed(Ranker ranker, int node) {
    ranker.step();
    Owners owners = graph.owners;
    if (allowed == null ? owners.hasDocuments(node) : owners.hasDocumentIn(node, allowed)) {
      ranker.offer(node);
    }
  }
}
