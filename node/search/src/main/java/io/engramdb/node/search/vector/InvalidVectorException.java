package io.engramdb.node.search.vector;

/** A value that a vector field cannot index. The message states why. */
public final class InvalidVectorException extends Exception {
  /** What is wrong with the value. */
  public enum Kind {
    /** It is no vector of the field's type. */
    MALFORMED,
    /** It is one, but its distances are not finite. */
    NOT_FINITE,
    /** It has no direction, and the metric is COSINE. */
    ZERO
  }

  private final Kind kind;

  InvalidVectorException(String message) {
    this(Kind.MALFORMED, message);
  }

  InvalidVectorException(Kind kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
