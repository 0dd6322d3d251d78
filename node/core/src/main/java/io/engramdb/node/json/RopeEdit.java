package io.engramdb.node.json;

import java.util.ArrayList;
import java.util.List;

/** Applies splices to a {@link Rope} in one pass, copying only the nodes that they touch. */
final class RopeEdit {
  private final List<Splice> splices;
  private final boolean named;
  private final int totalSlots;
  private final Budget budget;

  /** The first splice that is not complete. */
  private int next;

  private RopeEdit(List<Splice> splices, boolean named, int totalSlots, Budget budget) {
    this.splices = splices;
    this.named = named;
    this.totalSlots = totalSlots;
    this.budget = budget;
  }

  /** At least one slot must remain. */
  static Rope apply(Rope rope, List<Splice> splices, boolean named, Budget budget) {
    List<Rope> nodes = new ArrayList<>(2);
    new RopeEdit(splices, named, rope.slots, budget).rewrite(rope, 0, nodes);
    return Rope.of(nodes, budget);
  }

  private boolean nextBeginsBefore(int end) {
    return next < splices.size() && (splices.get(next).slot() < end || end == totalSlots);
  }

  /** Adds what replaces the node, which may be any number of nodes of its height. */
  private void rewrite(Rope node, int first, List<Rope> result) {
    int end = first + node.slots;
    if (!nextBeginsBefore(end)) {
      result.add(node);
    } else if (splices.get(next).slot() >= first || splices.get(next).endSlot() <= end) {
      budget.step(2);
      if (node instanceof Rope.Branch branch) {
        rewriteBranch(branch, first, result);
      } else {
        rewriteLeaf(node, first, result);
      }
    }
  }

  private void rewriteBranch(Rope.Branch branch, int first, List<Rope> result) {
    Splice splice = splices.get(next);
    if (next == splices.size() - 1
        && splice.slot() >= first
        && splice.endSlot() == splice.slot() + 1) {
      rewriteOneChild(branch, first, splice.slot(), result);
      return;
    }
    List<Rope> children = new ArrayList<>(branch.children.length + 1);
    int slot = first;
    for (Rope child : branch.children) {
      rewrite(child, slot, children);
      slot += child.slots;
    }
    Rope.group(children, result, budget);
  }

  /** The usual edit, of a single item, leaves the other children as they are. */
  private void rewriteOneChild(Rope.Branch branch, int first, int slot, List<Rope> result) {
    int place = 0;
    int start = first;
    while (slot >= start + branch.children[place].slots) {
      start += branch.children[place++].slots;
    }
    List<Rope> nodes = new ArrayList<>(1);
    rewrite(branch.children[place], start, nodes);
    if (nodes.size() == 1 && !nodes.getFirst().isSmallerThan(branch.children[place])) {
      result.add(branch.with(place, nodes.getFirst(), budget));
      return;
    }
    List<Rope> children = new ArrayList<>(List.of(branch.children));
    children.remove(place);
    children.addAll(place, nodes);
    Rope.group(children, result, budget);
  }

  private void rewriteLeaf(Rope leaf, int first, List<Rope> result) {
    LeafWriter out = new LeafWriter(named, result, budget);
    int end = first + leaf.slots;
    int slot = first;
    int offset = 0;
    if (leaf instanceof Rope.Run && splices.size() == 1 && splices.getFirst().items().size() == 1) {
      out.expect(leaf.textBytes + splices.getFirst().growth());
    }
    while (nextBeginsBefore(end)) {
      Splice splice = splices.get(next);
      if (splice.slot() >= first) {
        keep(leaf, offset, splice.offset(), Math.min(splice.slot(), end) - slot, out);
        for (int i = 0; i < splice.items().size(); i++) {
          out.add(splice.items().get(i));
        }
        if (splice.removedName() != null) {
          out.addHole();
        }
      }
      slot = Math.min(splice.endSlot(), end);
      offset = splice.endOffset();
      if (splice.endSlot() > end) {
        break;
      }
      next++;
    }
    keep(leaf, offset, Splice.END, end - slot, out);
    out.flush();
  }

  private static void keep(Rope leaf, int from, int to, int slots, LeafWriter out) {
    if (leaf instanceof Rope.Run run) {
      out.addText(run.bytes, from, Math.min(to, run.bytes.length), slots);
    } else if (slots > 0) {
      out.addLeaf(leaf);
    }
  }
}
