package io.engramdb.node.engine.value;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A module's value that may be intact, but that its loader cannot represent. */
@NullMarked
public final class UnknownEncodingException extends IOException {
  private static final long serialVersionUID = 1L;

  public UnknownEncodingException(String reason) {
    super(reason);
  }

  public UnknownEncodingException() {
    this("the encoding is not supported");
  }

  public static void unless(boolean known) throws UnknownEncodingException {
    if (!known) {
      throw new UnknownEncodingException();
    }
  }
}
