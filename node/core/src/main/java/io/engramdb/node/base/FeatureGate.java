package io.engramdb.node.base;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The feature version in force on a shard. The shard thread sets it; any thread may read it. */
@NullMarked
public final class FeatureGate {
  private final List<Runnable> listeners = new ArrayList<>();
  private volatile FeatureVersion current = FeatureVersion.INITIAL;

  public FeatureVersion current() {
    return current;
  }

  /** Puts a committed version in force. The version never falls, so a lower one has no effect. */
  public void set(FeatureVersion version) {
    if (!current.isAtLeast(version)) {
      current = version;
      listeners.forEach(Runnable::run);
    }
  }

  /** Subscribes to each rise, before the shard starts. A listener may only schedule commands. */
  public void listen(Runnable listener) {
    listeners.add(listener);
  }
}
