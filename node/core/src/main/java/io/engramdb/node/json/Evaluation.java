package io.engramdb.node.json;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the matches of one path in one document, depth first. Each level of recursion enters a
 * child or a nested expression, so the limits on both bound the stack.
 */
final class Evaluation {
  /** The heap of a value's object and its place in a list. */
  private static final int VALUE_BYTES = 32;

  private static final int STEPS_PER_QUERY = 6;
  private static final int STEPS_PER_REVERSED_ELEMENT = 10;

  /** Mostly the garbage collector's work for an object that stays alive. */
  private static final int STEPS_PER_RETAINED_NODE = 8;

  final @Nullable SourceRules source;
  private final Budget budget;
  private final List<List<Json>> constants;
  private @Nullable FilterEvaluation filters;

  /** Receives matches until it returns false. */
  private interface Sink {
    boolean accept(Node match);
  }

  Evaluation(JsonPath path, Json root, Budget budget) {
    this(path, root, budget, null);
  }

  /** Evaluates the path's constant queries once, instead of once for each tested value. */
  private Evaluation(JsonPath path, Json root, Budget budget, @Nullable SourceRules source) {
    this.source = source;
    this.budget = budget;
    constants = path.constants.isEmpty() ? List.of() : new ArrayList<>();
    for (int i = 0; i < path.constants.size(); i++) {
      budget.step(1);
      constants.add(values(path.constants.get(i), root, Integer.MAX_VALUE));
    }
  }

  /** The matches with their locations. */
  static List<Node> nodes(JsonPath path, Json root, Budget budget, @Nullable SourceRules source) {
    List<Node> matches = new ArrayList<>(1);
    new Evaluation(path, root, budget, source)
        .walk(
            path.segments,
            0,
            new Node(root),
            match -> {
              budget.checkMatches(matches.size());
              long retained = newAncestors(match, matches);
              budget.step(Editor.STEPS_PER_MATCH + STEPS_PER_RETAINED_NODE * retained);
              budget.reserve(Node.HEAP_BYTES * retained);
              return matches.add(match);
            });
    return matches;
  }

  /** Counts the match and those of its ancestors that the previous match does not retain. */
  private static int newAncestors(Node match, List<Node> earlier) {
    Node other = earlier.isEmpty() ? null : earlier.getLast();
    int count = 0;
    for (Node node = match; node != null; node = node.parent) {
      while (other != null && other.level > node.level) {
        other = other.parent;
      }
      if (node == other) {
        break;
      }
      count++;
    }
    return Math.max(1, count);
  }

  /** The first {@code limit} matches of the segments below a value. */
  List<Json> values(List<Segment> segments, Json start, int limit) {
    budget.step(STEPS_PER_QUERY);
    List<Json> matches = new ArrayList<>(1);
    walk(
        segments,
        0,
        new Node(start),
        match -> {
          budget.checkMatches(matches.size());
          budget.step(STEPS_PER_RETAINED_NODE);
          budget.reserve(VALUE_BYTES);
          matches.add(match.value);
          return matches.size() < limit;
        });
    return matches;
  }

  /** The match of segments that are {@linkplain Segment#areSingular singular}, or null. */
  static @Nullable Json single(List<Segment> segments, Json start, Budget budget) {
    Json value = start;
    for (int i = 0; i < segments.size(); i++) {
      if (value instanceof JsonText text) {
        return singleInText(segments, i, text, budget);
      }
      Children child = child(segments.get(i).selectors().getFirst(), value, budget);
      if (child == null) {
        return null;
      }
      value = child.value();
    }
    return value;
  }

  /** Descends without looking for the ends of the containers on the way: one pass in all. */
  private static @Nullable Json singleInText(
      List<Segment> segments, int first, JsonText start, Budget budget) {
    byte[] text = start.bytes;
    budget.scanned(2L * start.length());
    int at = start.from;
    for (int i = first; i < segments.size() && at >= 0; i++) {
      Selector selector = segments.get(i).selectors().getFirst();
      if (selector instanceof Selector.Name(JsonText name)) {
        at = Scan.member(text, at, name, budget);
      } else {
        long index = ((Selector.Index) selector).index();
        if (index < 0 && text[at] == '[') {
          index += new JsonText(text, at, Scan.valueEnd(text, at, budget)).size(budget);
        }
        at = index < 0 ? -1 : Scan.element(text, at, index, budget);
      }
    }
    return at < 0 ? null : new JsonText(text, at, Scan.valueEnd(text, at, budget));
  }

  List<Json> constant(int index) {
    return constants.get(index);
  }

  /** Returns a cursor on the child that a name or index selects, or null. */
  private static @Nullable Children child(Selector selector, Json value, Budget budget) {
    if (selector instanceof Selector.Name(JsonText name) && value.isObject()) {
      Children children = new Children(value, budget);
      return children.find(name) ? children : null;
    }
    if (selector instanceof Selector.Index(long index) && value.isArray()) {
      Children children = new Children(value, budget);
      return children.seek(index < 0 ? index + value.size(budget) : index) ? children : null;
    }
    budget.step(1);
    return null;
  }

  /** Returns false if the sink has had enough. */
  private boolean walk(List<Segment> segments, int index, Node node, Sink sink) {
    budget.step(2);
    if (index == segments.size()) {
      return sink.accept(node);
    }
    Filter ofNode = source == null ? null : source.filterOfNode(segments, index, node);
    if (ofNode != null) {
      return !filters().test(ofNode, node.value) || walk(segments, index + 1, node, sink);
    }
    if (!node.value.isContainer()) {
      return true;
    }
    Segment segment = segments.get(index);
    if (segment.scope() == Segment.Scope.CHILDREN_UNLESS_ARRAY
        && node.value.isArray()
        && (source == null || source.passesArrayOn())) {
      return walk(segments, index + 1, node, sink);
    }
    for (int i = 0; i < segment.selectors().size(); i++) {
      Selector selector = segment.selectors().get(i);
      selector = source == null ? selector : source.adapt(selector, node.value);
      if (!select(selector, segments, index + 1, node, sink)) {
        return false;
      }
    }
    if (segment.scope() == Segment.Scope.DESCENDANTS) {
      for (Children children = new Children(node.value, budget); children.next(); ) {
        if (children.isContainer() && !walk(segments, index, children.node(node), sink)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Continues with the segment at {@code next} in each selected child. */
  private boolean select(
      Selector selector, List<Segment> segments, int next, Node node, Sink sink) {
    if (selector instanceof Selector.Name || selector instanceof Selector.Index) {
      Children child = child(selector, node.value, budget);
      return child == null || walk(segments, next, child.node(node), sink);
    }
    budget.step(1);
    if (selector instanceof Selector.Slice slice) {
      return !node.value.isArray()
          || slice.step() == 0
          || slice(slice, node, child -> walk(segments, next, child, sink));
    }
    Filter filter = selector instanceof Selector.Where where ? where.filter() : null;
    for (Children children = new Children(node.value, budget); children.next(); ) {
      if ((filter == null || filters().test(filter, children.value()))
          && !walk(segments, next, children.node(node), sink)) {
        return false;
      }
    }
    return true;
  }

  private boolean slice(Selector.Slice slice, Node array, Sink sink) {
    int size = array.value.size(budget);
    long step = slice.step();
    long lowest = step > 0 ? 0 : -1;
    long start = bound(slice.start(), size, lowest);
    long count = Math.ceilDiv(bound(slice.end(), size, lowest) - start, step);
    Children children = new Children(array.value, budget);
    if (step > 0) {
      for (long i = 0; i < count; i++) {
        children.seek(start + i * step);
        if (!sink.accept(children.node(array))) {
          return false;
        }
      }
      return true;
    }
    // Text can only be scanned forwards, so reverse it in batches.
    Node[] batch = new Node[Math.clamp(count, 0, budget.layout.runBytes())];
    for (long done = 0; done < count; done += batch.length) {
      int length = (int) Math.min(batch.length, count - done);
      budget.step((long) STEPS_PER_REVERSED_ELEMENT * length);
      for (int i = length - 1; i >= 0; i--) {
        children.seek(start + (done + i) * step);
        batch[i] = children.node(array);
      }
      for (int i = 0; i < length; i++) {
        if (!sink.accept(batch[i])) {
          return false;
        }
      }
    }
    return true;
  }

  private static long bound(long index, int size, long lowest) {
    return Math.clamp(index < 0 ? index + size : index, lowest, lowest + size);
  }

  private FilterEvaluation filters() {
    FilterEvaluation existing = filters;
    if (existing == null) {
      existing = new FilterEvaluation(this, budget);
      filters = existing;
    }
    return existing;
  }
}
