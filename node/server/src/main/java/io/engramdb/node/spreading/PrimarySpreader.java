package io.engramdb.node.spreading;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.shard.ShardState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves the primary role of one shard when the plan calls for it. Shard thread only. */
public final class PrimarySpreader {

  private static final Logger LOG = LoggerFactory.getLogger(PrimarySpreader.class);

  /** How long the view must stay the same, so that all primaries plan from the same one. */
  private static final long SETTLE_MS = 1000;

  private static final long OFFER_VALID_MS = 4 * Candidacy.OFFER_INTERVAL_MS;

  /** Bridges the gaps between the slot moves of one resharding. */
  private static final long AFTER_SLOT_MOVE_MS = 3000;

  /**
   * A replica's newest offer.
   *
   * @param ownIndex what this node had applied then; the next offer must have reached it
   */
  private record Replica(Offer offer, long atMs, long ownIndex, boolean caughtUp) {}

  private final SpreadingMember member;
  private final Configuration configuration;
  private final LongSupplier clockMs;
  private final Candidacy candidacy;
  private final PlacementExchange exchange;
  private final Backoff failedTransfers = new Backoff();

  /** Slows down a shard that keeps moving, as it could while a partition splits the view. */
  private final Backoff transfers = new Backoff();

  private final Backoff slotMoves = new Backoff();
  private final Map<String, Replica> replicas = new TreeMap<>();
  private List<Placement> view = List.of();
  private long viewSinceMs;
  private @Nullable Map<String, Site> moves;

  /**
   * Creates the spreader of one data node.
   *
   * @param clockMs a monotonic clock
   * @param founder whether the shard is being created, so that this node may lead without delay
   */
  public PrimarySpreader(
      SpreadingMember member,
      Configuration configuration,
      LongSupplier clockMs,
      boolean founder,
      ProcessHealth health) {
    this.member = member;
    this.configuration = configuration;
    this.clockMs = clockMs;
    candidacy = new Candidacy(member, configuration, founder, health);
    candidacy.observe(clockMs.getAsLong());
    exchange = new PlacementExchange(member);
  }

  /** Handles one of the {@link SpreadingMessages}. */
  public void received(String from, byte[] message) {
    try {
      SpreadingMessages.decode(
          message, this::offered, placement -> exchange.receive(placement, clockMs.getAsLong()));
    } catch (IOException e) {
      LOG.warn("Ignoring a malformed message of {} bytes from {}", message.length, from);
    }
  }

  private void offered(Offer offer) {
    String name = offer.site().member();
    Replica last = replicas.get(name);
    long ownIndex = member.appliedIndex();
    boolean caughtUp = offer.appliedIndex() >= (last == null ? ownIndex : last.ownIndex());
    replicas.put(name, new Replica(offer, clockMs.getAsLong(), ownIndex, caughtUp));
  }

  /** Call about ten times a second. */
  public void tick() {
    long nowMs = clockMs.getAsLong();
    candidacy.observe(nowMs);
    exchange.expire(nowMs);
    replicas.keySet().retainAll(member.replicas());
    replicas.values().removeIf(each -> nowMs - each.atMs() > OFFER_VALID_MS);
    if (!configuration.flag("primary-spreading")) {
      view = List.of();
    } else if (member.state() == ShardState.LEADING) {
      lead(nowMs);
    } else {
      view = List.of();
      candidacy.offerIfDue(nowMs);
    }
  }

  private void lead(long nowMs) {
    if (member.isMovingSlots()) {
      slotMoves.restart(nowMs);
    }
    Placement own = placement(nowMs);
    exchange.sendIfDue(own, nowMs);
    List<Placement> current = exchange.view(own);
    if (!current.equals(view)) {
      view = current;
      viewSinceMs = nowMs;
      moves = null;
    } else if (nowMs - viewSinceMs >= SETTLE_MS) {
      if (moves == null) {
        moves = SpreadingPlan.moves(view);
      }
      Site target = moves.get(own.shard());
      if (target != null && !member.awaitsWarmUp(target.member())) {
        transferIfAlive(target.member(), nowMs);
      }
    }
  }

  private Placement placement(long nowMs) {
    boolean movable =
        !member.isBusy()
            && !transfers.isWaiting(nowMs, SETTLE_MS)
            && !member.isStopping()
            && !failedTransfers.isWaiting(nowMs, candidacy.delayMs());
    List<Site> candidates = new ArrayList<>();
    boolean paused = candidacy.isPaused(nowMs) || slotMoves.isWaiting(nowMs, AFTER_SLOT_MOVE_MS);
    for (Replica replica : replicas.values()) {
      paused |= replica.offer().paused();
      if (movable && replica.offer().ready() && replica.caughtUp()) {
        candidates.add(replica.offer().site());
      }
    }
    return new Placement(member.shardId(), member.epoch(), member.site(), candidates, paused);
  }

  /** A process that has just died looks idle, and a transfer to it would hold up clients. */
  private void transferIfAlive(String target, long nowMs) {
    if (nowMs - Objects.requireNonNull(replicas.get(target)).atMs()
        <= Candidacy.OFFER_INTERVAL_MS) {
      LOG.info("Transferring leadership to {} to spread the primaries", target);
      member.transferLeadership(
          target, () -> failedTransfers.extend(clockMs.getAsLong(), candidacy.delayMs()));
      candidacy.transferBegan();
      transfers.extend(nowMs, SETTLE_MS);
    }
  }
}
