package io.engramdb.node.command;

import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Whether a request reads the values of its keys, so that the flash tier prefetches the cold ones.
 * Keys that the command only overwrites ({@link KeyFlag#OW}) are never prefetched.
 */
@NullMarked
public record ColdReads(Predicate<Args> readsValues) implements CommandTrait {
  public static final ColdReads VALUES = new ColdReads(_ -> true);

  /** The command has no keys, or uses only what stays in memory: name, type and expiry time. */
  public static final ColdReads NONE = new ColdReads(_ -> false);
}
