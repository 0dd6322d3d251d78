package io.engramdb.node.base;

import java.util.concurrent.CompletionException;

/** Unwraps the failures of futures. */
public final class Failures {
  private Failures() {}

  /** Returns what the failed stage has thrown. */
  public static Throwable unwrap(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? unwrap(failure.getCause())
        : failure;
  }

  /** As {@link #unwrap}, for a caller that throws the result. */
  public static RuntimeException causeOf(Throwable failure) {
    Throwable cause = unwrap(failure);
    return cause instanceof RuntimeException runtime ? runtime : new IllegalStateException(cause);
  }
}
