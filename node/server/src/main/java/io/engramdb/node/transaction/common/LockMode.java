package io.engramdb.node.transaction.common;

import io.engramdb.node.transaction.v1.Execute;

/** How an attempt protects the keys that it has used. */
public enum LockMode {
  /** It only reads, and fails if a key changes. */
  NONE,
  /** It only reads. Writers wait for it, and other readers do not. */
  SHARED,
  EXCLUSIVE;

  public static LockMode of(Execute call) {
    if (!call.getLocks()) {
      return NONE;
    }
    return call.getShares() ? SHARED : EXCLUSIVE;
  }
}
