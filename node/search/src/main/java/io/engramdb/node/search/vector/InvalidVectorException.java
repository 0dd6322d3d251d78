package io.engramdb.node.search.vector;

/** A value that a vector field cannot index. The message states why. */
public final class InvalidVectorException extends Exception {
  InvalidVectorException(String message) {
    super(message, null, false, false);
  }
}
