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
public record Crossing(Way way, @Nullable Predicate<Args> unnamedKeys, Need need)
    implements CommandTrait {
  public static final Crossing GATHER = new Crossing(Way.GATHER, null, Need.WHOLE);
  public static final Crossing SPLIT = new Crossing(Way.SPLIT, null, Need.WHOLE);
  public static final Crossing SPLIT_AFTER_TRIAL =
      new Crossing(Way.SPLIT_AFTER_TRIAL, null, Need.WHOLE);
  public static final Crossing STREAMS = new Crossing(Way.STREAMS, null, Need.WHOLE);
  public static final Crossing FIRST_FOUND = new Crossing(Way.FIRST_FOUND, null, Need.WHOLE);
  public static final Crossing LIST_MOVE = new Crossing(Way.LIST_MOVE, null, Need.WHOLE);
  public static final Crossing SET_MOVE = new Crossing(Way.SET_MOVE, null, Need.WHOLE);
  public static final Crossing NONE = new Crossing(Way.NONE, null, Need.WHOLE);

  /** What a gathered command needs of a large value. */
  public enum Need {
    WHOLE,
    /** The members that the smallest source has. */
    INTERSECTION,
    /** Only the number of those members. */
    INTERSECTION_SIZE,
    /** The members that the first source has. */
    DIFFERENCE,
    /** Of a source that is also the destination, the members that the others have. */
    UNION,
    /** Of a source that is also the destination, as many bytes as the others have. */
    BITS,
    /** The members in a range. */
    RANGE,
    /** The members in a geographic area. */
    AREA,
    /** The selected elements, and the strings and fields that the patterns name. */
    SORTED,
    /** Nothing, until the command has decided to put the value under its second key. */
    TRANSFER
  }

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
    return new Crossing(Way.GATHER, condition, Need.WHOLE);
  }

  public Crossing needing(Need part) {
    return new Crossing(way, unnamedKeys, part);
  }

  public boolean usesUnnamedKeys(Args request) {
    return unnamedKeys != null && unnamedKeys.test(request);
  }
}
