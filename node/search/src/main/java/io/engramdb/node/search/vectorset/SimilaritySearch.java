package io.engramdb.node.search.vectorset;

import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.vector.CodeSpace;
import java.util.Arrays;
import java.util.Collection;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One VSIM. It walks the graph if that pays, and scans the elements that the walk has not covered.
 * The scan may pause, and sees the set as it was when the search began.
 */
final class SimilaritySearch {
  /** A hit in a tree. */
  private static final int HIT_BYTES = 64;

  /** What a walk costs per place in its beam, in distances. */
  private static final int VISITS_PER_BEAM_PLACE = 25;

  /** A walk cannot pause, so it gives up after this much {@link Work}. */
  private static final long MAX_WALK_WORK = Work.LIMIT / 16;

  /** The work of reaching a vector in memory, and of entering a hit. */
  private static final int FETCH_WORK = 128;

  private static final int HIT_WORK = 1024;

  private final SimilarityRequest request;
  private final CodeSpace space;
  private final long distanceWork;
  private final Work work = new Work();
  private final TreeSet<Hit> hits = new TreeSet<>();
  private final int capacity;

  /** Whether FILTER-EF confines the filter to a few of the nearest elements. */
  private final boolean filtersLast;

  /** What an element must pass to become a hit. */
  private final @Nullable Filter filter;

  /** No element beyond this distance can become a hit. */
  private double limit;

  private @Nullable Cursor unscanned;

  /** During a walk: the names for which the graph is outdated. */
  private @Nullable Branch outdated;

  SimilaritySearch(VectorSetValue set, SimilarityRequest request) {
    this.request = request;
    space = set.space;
    distanceWork = (long) FETCH_WORK + space.codeBytes();
    filtersLast = request.filter != null && !request.isExact && request.filterEf < request.ef;
    filter = filtersLast ? null : request.filter;
    capacity = (int) Math.min(set.size(), filtersLast ? request.filterEf : request.count);
    limit = request.maxDistance;
  }

  /** The most that its hits take. */
  long heapBytes() {
    return (long) HIT_BYTES * capacity;
  }

  void begin(VectorSetValue set) {
    ElementGraph graph = request.isExact ? null : set.indexed().graph();
    Branch changed = set.changed();
    outdated = changed;
    if (graph == null || !walk(graph)) {
      outdated = null;
      unscanned = new Cursor(set.root());
      return;
    }
    outdated = null;
    unscanned = graph.unreached(set.root());
    if (changed != null) {
      offerChanged(set, changed);
    }
  }

  private void offerChanged(VectorSetValue set, Branch changed) {
    Cursor names = new Cursor(changed);
    for (Element name = names.next(); name != null; name = names.next()) {
      Element current = set.root().find(name.name);
      if (current != null) {
        offer(current);
      }
    }
  }

  private void offer(Element element) {
    float distance = space.distance(request.code, element.code);
    if (distance <= limit) {
      offerAll(element, distance);
    }
  }

  /** Returns false, and leaves no hits, if a scan is cheaper or the walk gives up. */
  private boolean walk(ElementGraph graph) {
    long width = Math.max(capacity, request.ef);
    long affordable = MAX_WALK_WORK / distanceWork - graph.nodes.unlinkedCount();
    long maxVisits = Math.min(affordable, graph.nodes.linkedCount());
    if (width * VISITS_PER_BEAM_PLACE >= maxVisits) {
      return false;
    }
    IntPredicate allowed =
        filter == null && outdated == null ? null : node -> hasMatch(graph.elementsOf(node));
    int[] nodes = graph.nodes.nearest(request.code, (int) width, maxVisits, allowed);
    if (nodes == null) {
      return false;
    }
    for (int node : nodes) {
      if (isWalkTooLong()) {
        hits.clear();
        limit = request.maxDistance;
        return false;
      }
      Subtree elements = graph.elementsOf(node);
      float distance = space.distance(request.code, elements.last().code);
      if (distance > limit) {
        break;
      }
      offerAll(elements, distance);
    }
    return true;
  }

  private boolean isWalkTooLong() {
    return work.done() > MAX_WALK_WORK;
  }

  /** Once a filter has taken too long, everything matches, which soon ends the walk. */
  private boolean hasMatch(Subtree elements) {
    return elements instanceof Branch branch
        ? Arrays.stream(branch.children).anyMatch(this::hasMatch)
        : isWalkTooLong() || matches(elements.last());
  }

  private boolean matches(Element element) {
    return (outdated == null || outdated.find(element.name) == null)
        && (filter == null || filter.matches(element.attributes, work));
  }

  /** Offers elements of one distance. Returns false if later names have no chance. */
  private boolean offerAll(Subtree elements, float distance) {
    if (elements instanceof Branch branch) {
      return Arrays.stream(branch.children).allMatch(child -> offerAll(child, distance));
    }
    Hit hit = new Hit(elements.last(), distance);
    if (hits.size() == capacity && hit.compareTo(hits.last()) > 0) {
      return false;
    }
    if (matches(hit.element())) {
      work.add(HIT_WORK);
      hits.add(hit);
      if (hits.size() > capacity) {
        hits.pollLast();
      }
      limit = hits.size() == capacity ? hits.last().distance() : limit;
    }
    return true;
  }

  /** Scans for about this much {@link Work}, and returns whether the search is complete. */
  boolean scan(long amount) {
    work.reset();
    while (unscanned != null && work.done() < amount) {
      Element element = unscanned.next();
      if (element == null) {
        unscanned = null;
      } else {
        work.add(distanceWork);
        offer(element);
      }
    }
    return unscanned == null;
  }

  void write(ReplyWriter reply) {
    Filter last = filtersLast ? request.filter : null;
    Collection<Hit> result =
        last == null
            ? hits
            : hits.stream()
                .filter(hit -> last.matches(hit.element().attributes, work))
                .limit(request.count)
                .toList();
    Hit.write(result, request.withScores, request.withAttributes, reply);
  }
}
