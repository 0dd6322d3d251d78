package io.engramdb.node.shard;

import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What a feature refuses on a shard, while it is registered in {@link Admission}. */
@NullMarked
public interface FeatureCheck {

  /** Returns why a client may not run this command on data now, or null. */
  @Nullable CommandError refuse(CommandSpec spec, ClientState client);

  /** Whether scripts must not write, and no key may be evicted. */
  default boolean isReadOnly() {
    return false;
  }

  /**
   * Returns why the keys are an incomplete copy, or null. No key of such a copy expires, and it
   * accepts none from a replication source or another shard.
   */
  default @Nullable String incompleteBecause() {
    return null;
  }
}
