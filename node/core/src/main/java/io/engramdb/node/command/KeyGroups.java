package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * The layout of a request that can be split by slot: leading arguments, a group of arguments for
 * each key, and trailing arguments.
 *
 * @param first the index of the first key
 * @param step the number of arguments in a group, with its key
 * @param end the index after the last group
 */
@NullMarked
public record KeyGroups(int first, int step, int end) {
  public static KeyGroups of(CommandSpec spec, Args args) {
    KeySpec keys = spec.keys().getFirst();
    // A range ends at its last key or within that key's group.
    int trailing = Math.max(0, -keys.last() - keys.step());
    return new KeyGroups(keys.begin(), keys.step(), args.count() - trailing);
  }

  public int count() {
    return (end - first) / step;
  }

  /** Whether no group lacks an argument. */
  public boolean isComplete() {
    return (end - first) % step == 0;
  }
}
