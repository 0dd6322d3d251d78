package io.engramdb.node.importer;

import org.jspecify.annotations.NullMarked;

/** An import failed. The message is one line for the user. */
@NullMarked
public final class ImportFailedException extends Exception {
  private static final long serialVersionUID = 1L;

  ImportFailedException(String message) {
    super(message);
  }

  ImportFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
