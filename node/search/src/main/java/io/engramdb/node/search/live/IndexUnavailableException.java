package io.engramdb.node.search.live;

import io.engramdb.node.command.CommandError;

/** This node cannot answer now, but another node or a later attempt may. */
public final class IndexUnavailableException extends RuntimeException {
  private final CommandError error;

  private IndexUnavailableException(CommandError error) {
    super(error.getMessage(), null, false, false);
    this.error = error;
  }

  static IndexUnavailableException loading() {
    return new IndexUnavailableException(CommandError.LOADING);
  }

  static IndexUnavailableException roleChanged() {
    return because("The shard is changing its primary");
  }

  static IndexUnavailableException definitionChanged() {
    return because("The index is being created, altered or dropped");
  }

  static IndexUnavailableException because(String reason) {
    return new IndexUnavailableException(new CommandError("TRYAGAIN", reason));
  }

  /** The reply for a client, if nobody tries again. */
  public CommandError error() {
    return error;
  }
}
