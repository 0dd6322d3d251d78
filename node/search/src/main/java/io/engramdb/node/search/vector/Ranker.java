package io.engramdb.node.search.vector;

import io.engramdb.node.search.model.QueryBudget;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the exact nearest documents among the nodes that it is offered, in any order and any number
 * of times. It reads a blob only if the lower bound from the code leaves the node a chance.
 */
final class Ranker {
  private static final int MAX_UNRANKED = 1024;
  private static final int STEPS_PER_CHECK = 1024;

  private final FieldGraph graph;
  private final Space space;
  private final Scratch scratch;
  private final PreparedVector query;
  private final @Nullable RoaringBitmap allowed;
  private final QueryBudget budget;
  private final Neighbors result;

  /** No document beyond this distance can enter the result. */
  private double limit;

  private int batchSize;
  private int steps;

  Ranker(
      FieldGraph graph,
      Scratch scratch,
      PreparedVector query,
      int k,
      double radius,
      @Nullable RoaringBitmap allowed,
      QueryBudget budget) {
    this.graph = graph;
    this.scratch = scratch;
    this.query = query;
    this.allowed = allowed;
    this.budget = budget;
    space = graph.space;
    result = new Neighbors(k);
    limit = space.round(radius);
    scratch.unranked.clear();
    scratch.rankedNodes.clear();
    scratch.rankedDocuments.clear();
  }

  /** Accounts for one iteration of a loop over the data. */
  void step() {
    if (++steps % STEPS_PER_CHECK == 0) {
      budget.checkTime();
    }
  }

  void offer(int node) {
    scratch.batch[batchSize++] = node;
    if (batchSize == scratch.batch.length) {
      boundBatch();
      if (scratch.unranked.size() > MAX_UNRANKED - scratch.batch.length) {
        rankAll();
      }
    }
  }

  /** Whether the nodes so far have yielded k documents. */
  boolean isFull() {
    boundBatch();
    rankAll();
    return result.isFull();
  }

  Neighbors finish() {
    boundBatch();
    rankAll();
    result.sort(budget);
    return result;
  }

  private void boundBatch() {
    scratch.prefetch(graph.nodes, scratch.batch, batchSize);
    for (int i = 0; i < batchSize; i++) {
      int node = scratch.batch[i];
      double bound = lowerBound(node);
      if (bound <= limit) {
        scratch.unranked.add(Candidates.of(bound, node));
      }
    }
    batchSize = 0;
  }

  private void rankAll() {
    Candidates unranked = scratch.unranked;
    while (unranked.size() > 0 && Candidates.distance(unranked.get(0)) <= limit) {
      int node = Candidates.node(unranked.removeLeast());
      if (scratch.rankedNodes.mark(node) == 1) {
        rank(node);
      }
    }
    unranked.clear();
  }

  private void rank(int node) {
    double distance = exact(node);
    if (distance > limit) {
      return;
    }
    RoaringBitmap several = graph.owners.severalDocuments(node);
    if (several == null) {
      int document = graph.owners.onlyDocument(node);
      if (document >= 0) {
        add(document, distance);
      }
      return;
    }
    IntIterator documents = several.getIntIterator();
    while (documents.hasNext() && add(documents.next(), distance)) {
      step();
    }
  }

  /** Returns false if documents with higher ids have no chance at this distance. */
  private boolean add(int document, double distance) {
    if (allowed != null && !allowed.contains(document)) {
      return true;
    }
    double nearest = distance;
    if (graph.owners.onlyNode(document) < 0) {
      if (scratch.rankedDocuments.mark(document) == 0) {
        return true;
      }
      for (int node : graph.owners.nodes(document)) {
        if (lowerBound(node) < nearest) {
          nearest = Math.min(nearest, exact(node));
        }
      }
    }
    boolean added = result.offer(document, nearest, budget);
    if (result.isFull()) {
      limit = result.farthest();
    }
    return added;
  }

  private double lowerBound(int node) {
    step();
    byte[] code = graph.nodes.code(node);
    return code == null ? Double.NaN : space.round(space.lowerBound(query.code, code));
  }

  private double exact(int node) {
    step();
    byte[] blob = graph.nodes.blob(node);
    return blob == null ? Double.POSITIVE_INFINITY : space.round(space.exact(query.blob, blob));
  }
}
