package io.engramdb.node.base;

import java.nio.file.FileSystemException;
import java.util.concurrent.CompletionException;

/** Unwraps and describes failures. */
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

  /** Describes a failure for the operator, also if it has no message. */
  public static String reason(Throwable failure) {
    // The message of a file system error is often only a path.
    String message = failure.getMessage();
    return message == null || failure instanceof FileSystemException ? failure.toString() : message;
  }
}
