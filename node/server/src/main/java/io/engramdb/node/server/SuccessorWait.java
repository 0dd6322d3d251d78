package io.engramdb.node.server;

import io.engramdb.node.cluster.SlotCheck;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.session.RequestHold;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Holds the requests that would get CLUSTERDOWN or MASTERDOWN during a leadership transfer, until
 * this node can serve or redirect them. Shard thread only.
 */
@NullMarked
final class SuccessorWait implements RequestHold {
  private static final long PLANNED_MS = 3000;

  /** A replica may be asked for its vote before it learns that the transfer is planned. */
  private static final long UNEXPLAINED_MS = 1000;

  private static final long POLL_MS = 2;

  private final DurableShard durable;
  private final Shard shard;
  private final ShardScheduler scheduler;
  private final AdmissionCheck routing;

  /** When this node last knew a primary, or else started. */
  private long knownMs;

  private boolean polling;

  SuccessorWait(
      DurableShard durable, ShardScheduler scheduler, ShardPicture status, boolean clusterMode) {
    this.durable = durable;
    shard = durable.shard();
    this.scheduler = scheduler;
    routing =
        clusterMode
            ? new SlotCheck(status::view, status::serves)
            : new RedirectCheck(status, () -> shard.keyspaces().source());
    knownMs = nowMs();
  }

  /** Call periodically. */
  void tick() {
    if (shard.state().leads() || durable.leader() != null) {
      knownMs = nowMs();
    }
  }

  @Override
  public boolean holds(CommandSpec spec, Args args, ClientState client) {
    if (!isChanging() || !spec.acceptsWords(args.count()) || !needsPrimary(spec, args, client)) {
      return false;
    }
    if (!polling) {
      polling = true;
      scheduler.schedule(this::poll, POLL_MS);
    }
    return true;
  }

  private boolean isChanging() {
    return switch (shard.state()) {
      case HANDING_OVER -> true;
      case CATCHING_UP, WAITING_OUT -> nowMs() - knownMs < PLANNED_MS;
      case FOLLOWING -> durable.leader() == null && nowMs() - knownMs < patienceMs();
      // Clients return to a restarted node before it has heard from the primary.
      case LOADING -> durable.leader() == null && nowMs() - knownMs < PLANNED_MS;
      case LEADING, ROLLING_BACK, RESOLVING, TAINTED -> false;
    };
  }

  private long patienceMs() {
    if (durable.expectsSuccessor()) {
      return PLANNED_MS;
    }
    // A deposed primary may be cut off, so its clients should look elsewhere at once.
    return shard.msSinceDemotion() < UNEXPLAINED_MS ? 0 : UNEXPLAINED_MS;
  }

  private boolean needsPrimary(CommandSpec spec, Args args, ClientState client) {
    if (!client.authenticated || client.viaEndpoint) {
      return false;
    }
    // A client would keep a topology without a primary.
    if (spec.has(CommandFlag.REPORTS_TOPOLOGY)) {
      return shard.state() == ShardState.FOLLOWING && durable.expectsSuccessor();
    }
    if (spec.has(CommandFlag.NEEDS_TOPOLOGY)) {
      return true;
    }
    CommandError refusal = routing.refuse(spec, args, client);
    return refusal != null
        && (refusal.equals(CommandError.CLUSTER_DOWN) || refusal.code().equals("MASTERDOWN"));
  }

  private void poll() {
    polling = isChanging();
    if (polling) {
      scheduler.schedule(this::poll, POLL_MS);
    } else {
      shard.resumeStalled();
    }
  }

  private long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(scheduler.nanoTime());
  }
}
