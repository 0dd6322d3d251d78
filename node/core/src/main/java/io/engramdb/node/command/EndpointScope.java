package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * What one shard can do for a client of an endpoint, which expects a standalone server. The answers
 * hold while a command, transaction or script runs. Shard thread only.
 */
@NullMarked
public interface EndpointScope {
  CommandError SPANS_SHARDS =
      new CommandError("CROSSSLOT", "This command would reach only one of several shards");

  /** Whether every key is on this shard, so that the restrictions of cluster mode are needless. */
  boolean hasAllSlots();

  /** Whether the command would give a partial result if this shard ran it alone. */
  boolean isPartial(CommandSpec spec, Args args, int database);
}
