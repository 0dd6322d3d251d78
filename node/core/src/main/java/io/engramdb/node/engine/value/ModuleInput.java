package io.engramdb.node.engine.value;

import java.io.IOException;

/**
 * Supplies the items that a {@link ModuleOutput} received. A read throws if the next item is
 * missing or of another kind.
 */
public interface ModuleInput {
  long readLong() throws IOException;

  float readFloat() throws IOException;

  double readDouble() throws IOException;

  /** Returns an array that the value may keep. The loader itself must not change it. */
  byte[] readString() throws IOException;

  /**
   * Whether a string is next, for a layout that varies between a module's releases. May be false
   * for what {@link ModuleValue#save} wrote, which must therefore be the layout without the string.
   */
  boolean hasString();

  /**
   * Requests memory before the loader allocates it. The arrays of {@link #readString} need no
   * request. A refusal is an unchecked exception that the loader must not catch.
   */
  void reserve(long bytes);

  /** See {@link ModuleOutput#isLocal}. Such items need no validation. */
  default boolean isLocal() {
    return false;
  }
}
