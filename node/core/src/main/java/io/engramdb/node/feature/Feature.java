package io.engramdb.node.feature;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.LoggedState;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.engine.value.ValueLimits;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a feature adds wherever data is held or the log is replayed: on nodes and in tools. List the
 * class in {@code META-INF/services/io.engramdb.node.feature.Feature}. One instance serves all
 * shards of a process, so it has no mutable state.
 */
public interface Feature {

  /** The result of {@link #translateReplicated} for a command that is left out. */
  List<byte[][]> LEAVE_OUT = List.<byte[][]>of(new byte[0][]);

  /** What a translation knows about a replication source. */
  @FunctionalInterface
  interface SourceModules {
    /** Whether the source has loaded this module. */
    boolean contains(String name) throws IOException;

    /** The module's version, such as 80800 for 8.8.0; 0 if it is unknown. */
    default long version(String name) throws IOException {
      return 0;
    }

    /** Whether the modules are Engram's features, whose commands have the same effect here. */
    default boolean isEngram() throws IOException {
      return false;
    }

    /** The database in which the target will run the command. */
    default int database() {
      return 0;
    }

    /** Tells the operator about something that the translation leaves out. */
    default void warn(String message) {}
  }

  /** The module to list to clients once the feature's commands are available, if any. */
  default @Nullable ModuleInfo module() {
    return null;
  }

  /** Adds the feature's directives, for nodes and for the tools that check a configuration. */
  default void declareDirectives(ConfigTable.Builder table) {}

  /**
   * Copies directives to the feature's {@link ValueLimits#part part} of a shard's limits, for its
   * {@link #commands}. Tools do not call this, so replay must not depend on the values.
   */
  default void followDirectives(ConfigScope config, ValueLimits limits) {}

  /** The commands that need only their execution context. All logged commands belong here. */
  default List<CommandFamily> commands(ValueLimits limits) {
    return List.of();
  }

  default List<ModuleType> valueTypes() {
    return List.of();
  }

  /** What divides the large values of a type into commands, by the type's name. */
  default Map<String, ValueDivider> dividers() {
    return Map.of();
  }

  /** The readers of what modules store in RDB files outside of keys, by their types' names. */
  default Map<String, AuxReader> auxReaders() {
    return Map.of();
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

  /** As {@link #newStates}, for states that belong to the keys of these databases. */
  default List<KeyedState> newKeyedStates(Keyspaces keyspaces) {
    return List.of();
  }

  default List<CatalogKind> catalogKinds() {
    return List.of();
  }
}
