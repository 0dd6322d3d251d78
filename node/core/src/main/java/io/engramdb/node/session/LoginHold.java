package io.engramdb.node.session;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Delays a login while another thread verifies its credentials. Shard thread only. */
@NullMarked
@FunctionalInterface
public interface LoginHold {
  /**
   * Whether the request must wait. If so, {@code resume} runs later.
   *
   * @param spec a command that needs no login, or null for what may be an endpoint's control
   */
  boolean holds(@Nullable CommandSpec spec, Args args, ClientState client, Runnable resume);
}
