package io.engramdb.node.importer;

import java.io.IOException;

/** The copy may have missed writes, and another attempt can repair it. */
final class CopyInterruptedException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean afterFlush;

  CopyInterruptedException(String message) {
    this(message, false);
  }

  CopyInterruptedException(String message, Throwable cause) {
    super(message, cause);
    afterFlush = false;
  }

  /**
   * @param afterFlush whether the source may have deleted all its keys on purpose
   */
  CopyInterruptedException(String message, boolean afterFlush) {
    super(message);
    this.afterFlush = afterFlush;
  }

  boolean afterFlush() {
    return afterFlush;
  }
}
