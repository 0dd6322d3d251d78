package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Futures;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.proxy.ReceiptScan.Search;
import io.engramdb.node.session.Session;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the endpoints that ask for the receipts of lost links. An answer is final:
 *
 * <ul>
 *   <li>The question arrives on a new link of the same client, whose handshake has ended the lost
 *       link's session on this node. The question cancels its undecided transaction across shards.
 *   <li>A primary of an older epoch than the lost link's does not answer.
 *   <li>The log is read once this node has proved that it leads, and all its effects have
 *       committed.
 * </ul>
 */
@NullMarked
final class ReceiptLookup {
  private static final Logger LOG = LoggerFactory.getLogger(ReceiptLookup.class);
  private static final long POLL_MS = 2;
  private static final long RETRY_MS = 200;
  private static final int SCAN_BYTES = 32 << 20;

  /** The transactions across shards that the end of an answer waits for. */
  private record Decided(long epoch, List<Long> attempts) {}

  private final ReceiptLog log;
  private final Shard shard;
  private final ShardScheduler scheduler;

  /** At most one for each session, until its receipts are sent. */
  private final Map<Session, ReceiptPromise> questions = new LinkedHashMap<>();

  private final Map<Session, Decided> applying = new LinkedHashMap<>();

  /** Null between passes. */
  private @Nullable ReceiptScan scan;

  private boolean polling;
  private boolean inLedger;

  ReceiptLookup(ReceiptLog log, Shard shard, ShardScheduler scheduler) {
    this.log = log;
    this.shard = shard;
    this.scheduler = scheduler;
  }

  void ask(Session session, ReceiptPromise promise) {
    if (applying.containsKey(session) || questions.putIfAbsent(session, promise) != null) {
      throw new IllegalStateException("a link asks for receipts twice");
    }
    promise.bindTo(session.state());
    log.orphans.fence(promise.tag());
    if (!inLedger) {
      inLedger = true;
      shard
          .memory()
          .budget()
          .track(MemoryBudget.Use.REPLIES, () -> scan == null ? 0 : scan.heapBytes());
    }
    keepPolling();
  }

  /** The session takes no more output. */
  void forget(Session session) {
    questions.remove(session);
    applying.remove(session);
  }

  private void keepPolling() {
    if (!polling && !(questions.isEmpty() && applying.isEmpty())) {
      polling = true;
      scheduler.schedule(this::poll, POLL_MS);
    }
  }

  private void poll() {
    polling = false;
    if (shard.state() == ShardState.LEADING && !shard.executor().isExecuting()) {
      List.copyOf(applying.keySet()).forEach(this::finishIfApplied);
      if (scan == null) {
        beginPass();
      }
    }
    keepPolling();
  }

  private void beginPass() {
    Map<Session, Search> searches = new LinkedHashMap<>();
    String incarnation = log.incarnation();
    new LinkedHashMap<>(questions)
        .forEach(
            (session, promise) -> {
              if (!promise.incarnation.equals(incarnation)) {
                answerUnknown(session);
              } else if (!isOlderThan(promise)) {
                searches.put(session, new Search(promise));
              }
            });
    if (searches.isEmpty()) {
      return;
    }
    scan = new ReceiptScan(log.parts.log(), shard.memory().budget().queueLimitBytes(SCAN_BYTES));
    Futures.whenDone(
        shard.reads().confirm(),
        (confirmed, failure) -> {
          if (failure == null && confirmed) {
            read(searches, Math.max(log.committedIndex(), shard.committedBatchIndex()));
          } else {
            scan = null;
          }
        },
        this::failed);
  }

  private boolean isOlderThan(ReceiptPromise promise) {
    return shard.epoch() < promise.epoch;
  }

  private void read(Map<Session, Search> searches, long lastIndex) {
    if (!shard.state().leads()) {
      scan = null;
    } else if (log.parts.log().lastIndex() < lastIndex) {
      scheduler.schedule(() -> read(searches, lastIndex), POLL_MS);
    } else {
      ReceiptScan pass = requireNonNull(scan);
      log.parts.reader().execute(() -> runOnReader(pass, searches, lastIndex));
    }
  }

  private void runOnReader(ReceiptScan pass, Map<Session, Search> searches, long lastIndex) {
    try {
      pass.run(searches.values(), lastIndex);
    } catch (IOException | RuntimeException failure) {
      failed(failure);
      return;
    }
    scheduler.execute(
        () -> {
          scan = null;
          searches.forEach(this::answer);
        });
  }

  /** The questions remain for another pass, until their endpoints give up. Any thread. */
  private void failed(Exception cause) {
    LOG.warn("Cannot read receipts from the log: {}", cause.toString());
    scheduler.schedule(() -> scan = null, RETRY_MS);
  }

  private void answer(Session session, Search search) {
    if (!questions.containsKey(session)) {
      return;
    }
    switch (search.result) {
      case COMPLETE -> sendReceipts(session, search);
      case UNKNOWN -> answerUnknown(session);
      case POSTPONED -> {}
    }
  }

  private void answerUnknown(Session session) {
    questions.remove(session);
    session.signal(Frame.RECEIPTS_UNKNOWN.encode());
  }

  private void sendReceipts(Session session, Search search) {
    List<Long> attempts = new ArrayList<>();
    questions.remove(session);
    applying.put(session, new Decided(search.promise.epoch, attempts));
    while (!search.receipts.isEmpty()) {
      Receipt receipt = search.receipts.removeLast();
      session.signal(Frame.RECEIPT.encode(receipt.encode()));
      if (receipt.attempt() != 0) {
        attempts.add(receipt.attempt());
      }
    }
    finishIfApplied(session);
  }

  /** Like the lost reply, the answer waits until every participant has applied its part. */
  private void finishIfApplied(Session session) {
    Decided decided = applying.get(session);
    if (decided != null && !awaitsParticipants(decided)) {
      applying.remove(session);
      session.signal(Frame.RECEIPTS_COMPLETE.encode());
    }
  }

  private boolean awaitsParticipants(Decided decided) {
    SpanningPort port = shard.services().spanning();
    decided
        .attempts()
        .removeIf(attempt -> port != null && port.isApplied(decided.epoch(), attempt));
    return !decided.attempts().isEmpty();
  }
}
