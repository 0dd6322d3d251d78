package io.engramdb.node.search.index;

/** A value that excludes its document from the index. */
final class InvalidValueException extends RuntimeException {
  private static final long serialVersionUID = 1;

  InvalidValueException(String message) {
    super(message, null, false, false);
  }
}
