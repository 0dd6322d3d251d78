package io.engramdb.node.spreading;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.shard.ShardState;
import org.jspecify.annotations.Nullable;

/** The replica's side: decides whether this node should get a primary, and sends its offers. */
final class Candidacy {

  static final long OFFER_INTERVAL_MS = 500;

  private final SpreadingMember member;
  private final Configuration configuration;
  private final ProcessHealth health;
  private final Backoff starting = new Backoff();
  private final Backoff operatorPause = new Backoff();
  private final boolean founder;
  private long transfersSeen;
  private long transferEpoch = -1;
  private long ledEpoch = -1;
  private long nextOfferMs = Long.MIN_VALUE;
  private @Nullable String offeredTo;

  Candidacy(
      SpreadingMember member, Configuration configuration, boolean founder, ProcessHealth health) {
    this.member = member;
    this.founder = founder;
    this.configuration = configuration;
    this.health = health;
  }

  /** Follows the node's role, also while spreading is off. */
  void observe(long nowMs) {
    if (member.state() == ShardState.LOADING) {
      starting.restart(nowMs);
    }
    if (member.transferCount() != transfersSeen) {
      transferBegan();
      if (!member.isStopping() && configuration.flag("primary-spreading")) {
        operatorPause.restart(nowMs);
      }
    }
    if (member.site().member().equals(member.leader())) {
      ledEpoch = member.epoch();
    } else if (ledEpoch >= 0) {
      // The elections of a starting process say nothing about its health.
      if (ledEpoch != transferEpoch && !starting.isWaiting(nowMs, delayMs())) {
        health.lostLeadership(nowMs, delayMs());
      }
      ledEpoch = -1;
      transferEpoch = -1;
    }
  }

  /** Records a planned transfer. One that {@link #observe} finds unrecorded is an operator's. */
  void transferBegan() {
    transfersSeen = member.transferCount();
    transferEpoch = member.epoch();
  }

  boolean isPaused(long nowMs) {
    return operatorPause.isWaiting(nowMs, configuration.number("primary-spreading-pause-ms"));
  }

  long delayMs() {
    return configuration.number("primary-spreading-delay-ms");
  }

  void offerIfDue(long nowMs) {
    String leader = member.leader();
    if (leader == null || ledEpoch >= 0 || (leader.equals(offeredTo) && nowMs < nextOfferMs)) {
      return;
    }
    offeredTo = leader;
    nextOfferMs = nowMs + OFFER_INTERVAL_MS;
    boolean ready =
        member.state() == ShardState.FOLLOWING
            && !member.isStopping()
            && (founder || !starting.isWaiting(nowMs, delayMs()))
            && health.isStable(nowMs, delayMs());
    member.send(
        leader,
        SpreadingMessages.encode(
            new Offer(member.site(), member.appliedIndex(), ready, isPaused(nowMs))));
  }
}
