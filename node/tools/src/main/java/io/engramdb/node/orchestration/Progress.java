package io.engramdb.node.orchestration;

import io.engramdb.node.restore.RestoreProgress;

/** Receives the progress of an operation, on the calling thread. */
@FunctionalInterface
public interface Progress extends RestoreProgress {

  /** Called before a step. The total is an estimate, since failures add steps. */
  default void step(Step step, int done, int total) {}
}
