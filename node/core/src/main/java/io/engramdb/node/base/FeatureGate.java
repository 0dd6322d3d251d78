package io.engramdb.node.base;

import org.jspecify.annotations.NullMarked;

/** The feature version in force on a shard. The shard thread sets it; any thread may read it. */
@NullMarked
public final class FeatureGate {
  private volatile FeatureVersion current = FeatureVersion.INITIAL;

  public FeatureVersion current() {
    return current;
  }

  public void set(FeatureVersion version) {
    current = version;
  }
}
