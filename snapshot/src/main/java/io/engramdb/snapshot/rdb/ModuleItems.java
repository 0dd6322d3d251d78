package io.engramdb.snapshot.rdb;

import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A module's data that may be large, and is therefore read one item at a time. */
@NullMarked
@FunctionalInterface
public interface ModuleItems {
  /** Returns the next item, or null from the end on. */
  ModuleData.@Nullable Item next() throws IOException;

  /** The items of a list. */
  static ModuleItems of(List<ModuleData.Item> items) {
    Iterator<ModuleData.Item> rest = items.iterator();
    return () -> rest.hasNext() ? rest.next() : null;
  }

  /** Passes the remaining items to the sink, and ends it. */
  default void drainTo(ModuleSink sink) throws IOException {
    for (ModuleData.Item item = next(); item != null; item = next()) {
      sink.add(item);
    }
    sink.end();
  }

  /** Reads items, but not necessarily all. */
  @FunctionalInterface
  interface Reader {
    void read(ModuleItems items) throws IOException;
  }

  /** As {@link #drainTo}, and lets a reader see the same items meanwhile. */
  default void drainTo(ModuleSink sink, Reader reader) throws IOException {
    reader.read(
        () -> {
          ModuleData.Item item = next();
          if (item != null) {
            sink.add(item);
          }
          return item;
        });
    drainTo(sink);
  }
}
