package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * How a write replaces or deletes a whole value, if that depends on what its key holds. Regions
 * then send the condition to each other, and not the local result.
 */
@NullMarked
public enum Replaces implements CommandTrait {
  /** It replaces no value, or does so whatever the key holds. This is the default. */
  UNSTATED,
  /** After a key and a value come the options of SET. */
  WITH_SET_OPTIONS,
  /** After a count and as many pairs come the options of SET. */
  PAIRS_WITH_SET_OPTIONS,
  /** It sets its keys if none exists. */
  IF_ABSENT,
  /** It sets a key that is absent or holds a string. */
  IF_STRING,
  /** It deletes a string, possibly after a comparison. */
  DELETES_STRING,
  /** It deletes a value of any type, unless a comparison follows the key. */
  DELETES_UNLESS_COMPARED,
  /** A deadline that has passed deletes the key, unless an option forbids it. */
  BY_PAST_DEADLINE,
  /** It sets an absent key from a payload, or any key with REPLACE. */
  FROM_PAYLOAD,
  /** It replaces or deletes a JSON document if its path is the root. */
  AT_ROOT,
  /** Some subcommands give a HyperLogLog its dense encoding. */
  BY_ENCODING;

  /** Whether the path of a request that states {@link #AT_ROOT} is the root. */
  public static boolean namesRoot(Args request) {
    return request.count() <= 2 || request.is(2, "$") || request.is(2, ".");
  }
}
