package io.engramdb.node.feature;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.LoggedState;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueLimits;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a feature adds wherever data is held or the log is replayed: on nodes and in tools. List the
 * class in {@code META-INF/services/io.engramdb.node.feature.Feature}. One instance serves all
 * shards of a process, so it has no mutable state.
 */
public interface Feature {

  /** The modules that a replication source has loaded. */
  @FunctionalInterface
  interface SourceModules {
    boolean contains(String name) throws IOException;
  }

  /** The module to list to clients once the feature's commands are available, if any. */
  default @Nullable ModuleInfo module() {
    return null;
  }

  /** The commands that need only their execution context. All logged commands belong here. */
  default List<CommandFamily> commands(ValueLimits limits) {
    return List.of();
  }

  default List<ModuleType> valueTypes() {
    return List.of();
  }

  /** Errors of commands that the real module replicates all the same. An import ignores them. */
  default List<CommandError> replicatedErrors() {
    return List.of();
  }

  /**
   * Rewrites a command that an import or REPLICAOF has received, if it would have another effect
   * here than on the source.
   *
   * @return the commands to run instead, as a transaction; none to keep the command
   */
  default List<byte[][]> translateReplicated(byte[][] words, SourceModules modules)
      throws IOException {
    return List.of();
  }

  /** Creates the feature's replicated states, once for each set of databases. */
  default List<LoggedState> newStates() {
    return List.of();
  }

  default List<CatalogKind> catalogKinds() {
    return List.of();
  }
}
