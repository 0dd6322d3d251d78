package io.engramdb.node.base;

import org.jspecify.annotations.NullMarked;

/**
 * What the members of a cluster may write to their logs, snapshots and peers. Code asks the
 * predicate of a capability, and never compares numbers.
 */
@NullMarked
public enum FeatureVersion {
  INITIAL(0),
  CATALOG(1),
  EXTENSIONS(2);

  private final int number;

  FeatureVersion(int number) {
    this.number = number;
  }

  /** Returns the number that is stored, sent and shown. */
  public int number() {
    return number;
  }

  public boolean isAtLeast(FeatureVersion required) {
    return number >= required.number;
  }

  /** Whether users and parameters are cluster-wide. */
  public boolean supportsCatalog() {
    return isAtLeast(CATALOG);
  }

  /** Whether logs and snapshots may hold named state, such as the catalog's own rows. */
  public boolean supportsReplicatedState() {
    return isAtLeast(EXTENSIONS);
  }

  /** Whether peers understand messages in the protobuf envelope. */
  public boolean supportsPeerEnvelope() {
    return isAtLeast(EXTENSIONS);
  }

  /** Whether log records may carry an origin and a cause. */
  public boolean supportsRecordOrigin() {
    return isAtLeast(EXTENSIONS);
  }
}
