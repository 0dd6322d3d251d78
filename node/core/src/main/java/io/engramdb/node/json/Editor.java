package io.engramdb.node.json;

import io.engramdb.node.engine.value.HeapSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Changes the matches of a path and returns the new root. Nested matches change deepest first, and
 * each container is rewritten once however many of its children change.
 */
final class Editor {
  /** Sorting and editing a match. Counted when it is found, so that too many fail early. */
  static final int STEPS_PER_MATCH = 32;

  /** A target with its splice, item and new value, apart from its chain and its text. */
  private static final int TARGET_BYTES = 176;

  /** Which matches are edited. */
  enum Overlap {
    /** All, and one that is matched twice is edited twice. */
    EACH,
    /** Each location once. */
    DISTINCT,
    /** Each location once, unless it lies within another match. */
    OUTERMOST
  }

  interface Edit {
    /**
     * Returns the new value, the same object to leave it, or null to remove it.
     *
     * @param match the index in the list of matches
     * @param value the match's value with all edits so far
     */
    @Nullable Json apply(int match, Json value);
  }

  /** A match with its ancestors, from the root's child downwards. */
  private static final class Target {
    final int match;
    final Node[] chain;

    Target(int match, Node node) {
      this.match = match;
      chain = new Node[node.level];
      for (Node each = node; each.parent != null; each = each.parent) {
        chain[each.level - 1] = each;
      }
    }
  }

  private final Target[] targets;
  private final Overlap overlap;
  private final Edit edit;
  private final Budget budget;

  private Editor(Target[] targets, Overlap overlap, Edit edit, Budget budget) {
    this.targets = targets;
    this.overlap = overlap;
    this.edit = edit;
    this.budget = budget;
  }

  /** Returns the root itself if nothing has changed. The edit must not remove the root. */
  static Json apply(Json root, List<Node> matches, Overlap overlap, Edit edit, Budget budget) {
    Target[] targets = new Target[matches.size()];
    for (int i = 0; i < targets.length; i++) {
      budget.reserve(TARGET_BYTES + HeapSize.ofReferences(matches.get(i).level));
      budget.step(2L * matches.get(i).level);
      targets[i] = new Target(i, matches.get(i));
    }
    Arrays.sort(targets, Editor::compare);
    Editor editor = new Editor(targets, overlap, edit, budget);
    return Objects.requireNonNull(editor.rewrite(root, 0, 0, targets.length));
  }

  /** Document order, in which a container precedes its children. */
  private static int compare(Target left, Target right) {
    for (int i = 0; i < left.chain.length && i < right.chain.length; i++) {
      if (left.chain[i].slot != right.chain[i].slot) {
        return left.chain[i].slot - right.chain[i].slot;
      }
    }
    return left.chain.length - right.chain.length;
  }

  /** Applies the targets in a range, which are the value at that level or lie within it. */
  private @Nullable Json rewrite(Json value, int level, int from, int to) {
    int inner = from;
    while (inner < to && targets[inner].chain.length == level) {
      inner++;
    }
    boolean skipsInner = inner == to || (overlap == Overlap.OUTERMOST && inner > from);
    Json result = skipsInner ? value : rewriteChildren(value, level, inner, to);
    int end = overlap == Overlap.EACH ? inner : Math.min(inner, from + 1);
    for (int i = from; i < end && result != null; i++) {
      result = edit.apply(targets[i].match, result);
    }
    return result;
  }

  private Json rewriteChildren(Json container, int level, int from, int to) {
    List<Splice> splices = new ArrayList<>(1);
    int first = from;
    while (first < to) {
      Node child = targets[first].chain[level];
      int end = first + 1;
      while (end < to && targets[end].chain[level].slot == child.slot) {
        end++;
      }
      Json value = rewrite(child.value, level + 1, first, end);
      if (value != child.value) {
        splices.add(Splice.of(child, value));
      }
      first = end;
    }
    return Splice.applyAll(container, splices, budget);
  }
}
