package io.engramdb.node.engine;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** An intact snapshot holds state of a feature that this build lacks. */
@NullMarked
public final class UnknownStateException extends IOException {
  private static final long serialVersionUID = 1L;

  public UnknownStateException(String what) {
    super("the snapshot holds " + describe(what));
  }

  static String describe(String what) {
    return what + ", which this build does not know; use the release that wrote it, or a later one";
  }
}
