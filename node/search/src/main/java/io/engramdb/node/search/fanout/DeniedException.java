package io.engramdb.node.search.fanout;

import io.engramdb.node.base.Bytes;

/** A shard denies a prefix to the user. The coordinator logs that, because it knows the client. */
public final class DeniedException extends RuntimeException {
  private final transient Bytes prefix;

  public DeniedException(Bytes prefix) {
    super(null, null, false, false);
    this.prefix = prefix;
  }

  public Bytes prefix() {
    return prefix;
  }
}
