package io.engramdb.node.proxy;

import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.checkpoint.RetentionPin;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.feed.CommittedLog;
import io.engramdb.node.shard.Shard;
import java.util.ArrayDeque;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The shard's log as the store of receipts: issues promises, and retains the log's tail. */
@NullMarked
public final class ReceiptLog {
  private static final long RETAINED_MS = 15_000;

  /**
   * What the node provides.
   *
   * @param appliedIndex an index that is known to be committed
   * @param term the log's current term
   * @param reader runs the scans of the log, on another thread than the shard's
   * @param enabled the value of {@code endpoint-receipts}
   * @param hasEndpoint whether this node has an endpoint, so that its shard will have links
   */
  public record Parts(
      CommittedLog log,
      LongSupplier appliedIndex,
      LongSupplier term,
      Supplier<@Nullable Genesis> genesis,
      Consumer<RetentionPin> retain,
      Executor reader,
      BooleanSupplier enabled,
      boolean hasEndpoint) {
    public static Parts of(
        DurableShard durable, Executor reader, BooleanSupplier enabled, boolean hasEndpoint) {
      return new Parts(
          CommittedLog.of(durable.log()),
          durable::appliedIndex,
          () -> durable.log().status().term(),
          durable::genesis,
          durable::retain,
          reader,
          enabled,
          hasEndpoint);
    }
  }

  final Parts parts;
  final OrphanedRequests orphans;
  private final Shard shard;

  /** The committed index at each recent heartbeat. */
  private final ArrayDeque<Long> indexes = new ArrayDeque<>();

  private @Nullable RetentionPin pin;
  private boolean enabled;

  ReceiptLog(Parts parts, Shard shard) {
    this.parts = parts;
    this.shard = shard;
    orphans = new OrphanedRequests(shard.memory().budget());
  }

  /** Reads the directive, which is too slow for each request. */
  void refresh() {
    enabled = parts.enabled().getAsBoolean();
  }

  boolean isEnabled() {
    return enabled && shard.keyspaces().features().current().supportsReceipts();
  }

  long committedIndex() {
    return parts.appliedIndex().getAsLong();
  }

  /** Null until the shard's first record has committed. */
  @Nullable String incarnation() {
    Genesis genesis = parts.genesis().get();
    return genesis == null ? null : genesis.incarnation().toString();
  }

  @Nullable ReceiptPromise newPromise() {
    String incarnation = incarnation();
    if (incarnation == null) {
      return null;
    }
    // An elected node takes links before its epoch begins.
    long epoch = shard.state().leads() ? shard.epoch() : parts.term().getAsLong();
    return new ReceiptPromise(UUID.randomUUID().toString(), epoch, incarnation, committedIndex());
  }

  /** Moves the pin. A replica needs it too, because it answers after a failover. */
  void heartbeat(boolean hasLinks) {
    refresh();
    if (isEnabled() && (parts.hasEndpoint() || hasLinks)) {
      indexes.add(committedIndex());
      if (indexes.size() > RETAINED_MS / RelayHost.HEARTBEAT_MS + 1) {
        indexes.removeFirst();
      }
    } else {
      indexes.pollFirst();
    }
    if (pin == null && !indexes.isEmpty()) {
      // Without a limit of its own, the pin never lets the log exceed its usual bound.
      pin = new RetentionPin(indexes.getFirst(), 0);
      parts.retain().accept(pin);
    }
    if (pin != null) {
      pin.moveTo(indexes.isEmpty() ? Long.MAX_VALUE : indexes.getFirst());
    }
  }
}
