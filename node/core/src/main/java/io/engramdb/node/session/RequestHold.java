package io.engramdb.node.session;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import org.jspecify.annotations.NullMarked;

/** Delays requests while the role of primary moves. Shard thread only. */
@NullMarked
@FunctionalInterface
public interface RequestHold {
  /** Whether the request must wait. If so, the shard's stalled clients are resumed later. */
  boolean holds(CommandSpec spec, Args args, ClientState client);
}
