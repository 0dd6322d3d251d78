package io.engramdb.node.transaction.coordinator;

/** The script that an attempt runs on a worker, as its group supervises it. */
public interface RunningScript {
  /** Whether its call has long been waiting, probably for a lock. */
  boolean isStalled();

  /** Whether it has run for long. Its group then leaves it alone, so that it may be killed. */
  boolean checkSlow();
}
