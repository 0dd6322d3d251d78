package io.engramdb.snapshot.time;

import java.io.IOException;

/** A time does not name one place in a log, because the shard's clock was stepped. */
public final class UnclearTimeException extends IOException {
  private static final long serialVersionUID = 1L;

  UnclearTimeException(String message) {
    super(message);
  }
}
