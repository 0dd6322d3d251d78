package io.engramdb.node.engine;

import org.jspecify.annotations.Nullable;

/** A value that exists only in the {@link ColdStore} cannot be read. */
public final class ColdReadException extends RuntimeException {

  public ColdReadException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
