package io.engramdb.snapshot.rdb;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A module's data outside of keys. It may be large, so it is read one item at a time. */
@NullMarked
@FunctionalInterface
public interface ModuleItems {
  /** Returns the next item, or null from the end on. */
  ModuleData.@Nullable Item next() throws IOException;
}
