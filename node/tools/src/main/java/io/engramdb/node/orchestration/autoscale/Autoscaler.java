package io.engramdb.node.orchestration.autoscale;

import java.util.Optional;

/** Observes one cluster and changes its desired number of shards. One thread at a time. */
public final class Autoscaler {

  public Autoscaler(ScalingTarget target) {}

  /** Takes a sample if one is due, and acts on it. */
  public Optional<ScalingEvent> poll(ScalingPolicy policy) {
    return Optional.empty();
  }
}
