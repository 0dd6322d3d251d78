package io.engramdb.node.engine.value;

/**
 * What becomes of an entry of a stream that is to be deleted while groups refer to it: they have it
 * pending, or have not read that far.
 */
public enum References {
  /** It goes, and stays pending. */
  KEEP,
  /** It goes, and is pending nowhere any more. */
  DELETE,
  /** It stays. */
  RESPECT
}
