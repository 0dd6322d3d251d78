package io.engramdb.snapshot.rdb;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Receives the items of one module value, and may keep them. */
@NullMarked
@FunctionalInterface
public interface ModuleSink {
  ModuleSink DISCARD = _ -> {};

  void add(ModuleData.Item item) throws IOException;

  /** Follows the last item. */
  default void end() throws IOException {}
}
