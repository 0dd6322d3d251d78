package io.engramdb.node.command;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.engine.Keyspaces;
import org.jspecify.annotations.NullMarked;

/** The part of an {@link ExecutionContext} that an interpreter needs to run a script. */
@NullMarked
public interface ScriptContext {
  Keyspaces keyspaces();

  ClientState client();

  CommandMemory memory();

  ScriptPort scripts();

  default boolean hasClusterLimits() {
    return false;
  }

  /** Whether a cluster could keep the script's keys in a database other than 0. */
  default boolean offersDatabases() {
    return false;
  }
}
