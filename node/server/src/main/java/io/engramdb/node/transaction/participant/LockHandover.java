package io.engramdb.node.transaction.participant;

import io.engramdb.node.shard.ShardScheduler;

/** After locks were released, runs the clients that wait for them, and then the waiting calls. */
final class LockHandover {
  /**
   * Each phase takes one task, so that it follows the tasks which the phase before has scheduled.
   */
  private enum Phase {
    /** Has the shard resume the sessions that wait. */
    NOTIFY_SESSIONS,
    /** The sessions have asked their connections to submit their requests again. */
    AWAIT_REQUESTS,
    /** Those requests have run, or wait again. */
    GRANT
  }

  private final ShardScheduler scheduler;
  private final Runnable resumeClients;
  private final Runnable grant;
  private boolean willNotify;
  private int running;

  LockHandover(ShardScheduler scheduler, Runnable resumeClients, Runnable grant) {
    this.scheduler = scheduler;
    this.resumeClients = resumeClients;
    this.grant = grant;
  }

  /** Meanwhile, new calls wait too. */
  boolean isRunning() {
    return running > 0;
  }

  void start() {
    if (!willNotify) {
      willNotify = true;
      running++;
      schedule(Phase.NOTIFY_SESSIONS);
    }
  }

  private void schedule(Phase phase) {
    scheduler.execute(() -> run(phase));
  }

  private void run(Phase phase) {
    switch (phase) {
      case NOTIFY_SESSIONS -> {
        willNotify = false;
        resumeClients.run();
        schedule(Phase.AWAIT_REQUESTS);
      }
      case AWAIT_REQUESTS -> schedule(Phase.GRANT);
      case GRANT -> {
        running--;
        grant.run();
      }
    }
  }
}
