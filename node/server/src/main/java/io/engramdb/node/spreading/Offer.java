package io.engramdb.node.spreading;

/**
 * What a replica reports to its primary.
 *
 * @param ready whether it has been stable for long enough to take over
 * @param paused whether an operator has recently moved the primary role away from it
 */
record Offer(Site site, long appliedIndex, boolean ready, boolean paused) {}
