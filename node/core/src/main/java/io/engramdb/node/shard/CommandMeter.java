package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import org.jspecify.annotations.NullMarked;

/**
 * Receives the cost of each finished request and of each command of a transaction, but not of the
 * commands that a script calls. Unlike an {@link ExecutionListener}, it is installed only while it
 * is needed. Shard thread only.
 */
@NullMarked
@FunctionalInterface
public interface CommandMeter {

  /** The cost of {@code EXEC} includes that of its commands. */
  void record(CommandSpec spec, Args args, int database, long elapsedNanos, int replyBytes);
}
