package io.engramdb.node.engine;

import org.jspecify.annotations.NullMarked;

/** A condition on a key of a database. */
@NullMarked
@FunctionalInterface
public interface KeyPredicate {
  boolean test(int database, byte[] key);
}
