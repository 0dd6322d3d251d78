package io.engramdb.node.search.vectorset;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the commands that turn one set into another. It skips the branches that they share. */
final class SetDifference {
  private static final byte[] VREM = "VREM".getBytes(US_ASCII);
  private static final byte[] VSETATTR = "VSETATTR".getBytes(US_ASCII);

  private final byte[] key;
  private final LoadRequest load;
  private final List<byte[][]> commands = new ArrayList<>();
  private final List<byte[][]> removals = new ArrayList<>();

  private SetDifference(byte[] key, Shape shape) {
    this.key = key;
    load = new LoadRequest(key, shape, StoredForm.NO_MATRIX);
  }

  /** Both have the same shape and projection. Removals come last, so the key never vanishes. */
  static List<byte[][]> commands(byte[] key, VectorSetValue older, VectorSetValue newer) {
    SetDifference difference = new SetDifference(key, newer.shape);
    difference.compare(new Cursor(older.root()), new Cursor(newer.root()));
    difference.add(difference.load.take());
    difference.commands.addAll(difference.removals);
    return difference.commands;
  }

  private void compare(Cursor before, Cursor after) {
    while (before.peek() != null || after.peek() != null) {
      Subtree old = before.peek();
      Subtree now = after.peek();
      if (old != null && old.equals(now)) {
        before.skip();
        after.skip();
      } else if (old instanceof Branch && (now == null || old.height() >= now.height())) {
        before.open();
      } else if (now instanceof Branch) {
        after.open();
      } else {
        int order = old == null ? 1 : now == null ? -1 : Element.compare(old.last(), now.last());
        change(order <= 0 ? before.next() : null, order >= 0 ? after.next() : null);
      }
    }
  }

  private void change(@Nullable Element old, @Nullable Element now) {
    if (now == null) {
      removals.add(new byte[][] {VREM, key, requireNonNull(old).name});
    } else if (old == null || !old.hasVectorOf(now)) {
      add(load.add(now));
    } else if (!Arrays.equals(old.attributes, now.attributes)) {
      add(new byte[][] {VSETATTR, key, now.name, now.attributes});
    }
  }

  private void add(byte @Nullable [][] command) {
    if (command != null) {
      commands.add(command);
    }
  }
}
