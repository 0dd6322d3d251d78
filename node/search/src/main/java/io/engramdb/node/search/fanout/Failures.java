package io.engramdb.node.search.fanout;

import java.util.concurrent.CompletionException;

/** Unwraps the failures of futures. */
public final class Failures {
  private Failures() {}

  /** Returns what the failed stage has thrown. */
  public static RuntimeException causeOf(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof RuntimeException runtime ? runtime : new IllegalStateException(cause);
  }
}
