package io.engramdb.node.command;

import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How a request runs whose keys are in several slots. Without this trait, a command that is routed
 * by slot is {@link #SPLIT}, and any other is {@link #GATHER}ed, which is always correct.
 *
 * @param unnamedKeys whether a request also depends on keys that it does not name; null if none
 *     does
 */
@NullMarked
public record Crossing(Way way, @Nullable Predicate<Args> unnamedKeys) implements CommandTrait {
  public static final Crossing GATHER = new Crossing(Way.GATHER, null);
  public static final Crossing SPLIT = new Crossing(Way.SPLIT, null);
  public static final Crossing SPLIT_AFTER_TRIAL = new Crossing(Way.SPLIT_AFTER_TRIAL, null);
  public static final Crossing STREAMS = new Crossing(Way.STREAMS, null);
  public static final Crossing FIRST_FOUND = new Crossing(Way.FIRST_FOUND, null);
  public static final Crossing LIST_MOVE = new Crossing(Way.LIST_MOVE, null);
  public static final Crossing SET_MOVE = new Crossing(Way.SET_MOVE, null);
  public static final Crossing NONE = new Crossing(Way.NONE, null);

  /** The coordinator's ways to run a command. */
  public enum Way {
    /** Fetches the values, runs the handler on them, and sends the results to their shards. */
    GATHER,
    /** Runs a part for each slot, and merges the replies as the routing says. No part fails. */
    SPLIT,
    /** As {@link #SPLIT}, but tries all parts first, because one may fail. */
    SPLIT_AFTER_TRIAL,
    /** Runs a part for each key and its id. */
    STREAMS,
    /** Runs the command on the first of its keys that exists. */
    FIRST_FOUND,
    /** Pops an element from the first key, and pushes it to the second. */
    LIST_MOVE,
    /** Removes a member from the first key, and adds it to the second. */
    SET_MOVE,
    /** Refuses with {@code CROSSSLOT}. */
    NONE
  }

  /**
   * For a command that sometimes depends on keys that it does not name. If it names none, it
   * concerns all keys, and waits until no transaction has prepared any.
   */
  public static Crossing withUnnamedKeysIf(Predicate<Args> condition) {
    return new Crossing(Way.GATHER, condition);
  }

  public boolean usesUnnamedKeys(Args request) {
    return unnamedKeys != null && unnamedKeys.test(request);
  }
}
