package io.engramdb.snapshot.tool;

import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.RdbRefusal;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The module types whose values the tools read. By default they show a value's raw items. */
@NullMarked
@FunctionalInterface
public interface KnownModules {
  KnownModules NONE = _ -> false;

  boolean contains(String name);

  /** Whether a server takes what this module stores outside of keys. */
  default boolean containsAux(String name) {
    return false;
  }

  /** Refuses a value that a server would not load. */
  default void check(ModuleData data) throws RdbRefusal {}

  /** As {@link #check}, and returns the value as one line of JSON in UTF-8, or null for none. */
  default byte @Nullable [] describe(ModuleData data) throws RdbRefusal {
    return null;
  }

  /** Above this size a value goes to {@link #checkLarge}, and is shown as raw items. */
  default long wholeValueBytes(String name) {
    return Long.MAX_VALUE;
  }

  /** As {@link #check}, for a value that is not held in memory. */
  default void checkLarge(String name, int encodingVersion, ModuleItems items) throws IOException {}
}
