package io.engramdb.node.region.link;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.changes.LogReader;
import io.engramdb.node.checkpoint.BackgroundReservation;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.region.journal.RegionJournal;
import io.engramdb.node.region.link.LinkConnection.Head;
import io.engramdb.node.region.link.LinkConnection.PeerError;
import io.engramdb.node.region.link.v1.Delivery;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.shard.ShardQuestion;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulls one origin's operations from one peer. Its thread connects, reads and decodes, and passes
 * the segments to an {@link Applier} on the shard thread. The thread is virtual, so that an
 * interrupt also ends a blocked connect or read.
 */
final class Link {
  private static final Logger LOG = LoggerFactory.getLogger(Link.class);

  /** Encoded segments that may await the shard thread. A larger page waits alone. */
  private static final int QUEUE_BYTES = 4 << 20;

  private static final int PAGE_OVERHEAD_BYTES = 4096;

  /** A page exists as it was received and as operations. */
  private static final int COPIES = 2;

  private static final long FIRST_BACKOFF_MS = 20;
  private static final long MAX_BACKOFF_MS = 2000;

  private final ServerFeature.Host host;
  private final LinkPlan plan;
  private final long fromMs;
  private final PeerStatus status;
  private final Applier applier;
  private final OperationCheck check;
  private final int queueBytes;
  private final Semaphore room;
  private final Thread thread;
  private final CompletableFuture<Void> end = new CompletableFuture<>();

  /** After the last segment that the applier has got. The link's thread only, as the next three. */
  private String cursor = "";

  private int attempt;
  private int attemptsDown;
  private long backoffMs = FIRST_BACKOFF_MS;

  /** {@code fromMs} must not be later than any mark of the plan's slots. Shard thread only. */
  Link(
      ServerFeature.Host host,
      LinkPlan plan,
      long fromMs,
      PeerStatus status,
      LinkCounters counters) {
    this.host = host;
    this.plan = plan;
    this.fromMs = fromMs;
    this.status = status;
    applier = new Applier(host, plan, status, counters, end);
    check = new OperationCheck(plan.origin(), LinkTerms.databases(host.shard().keyspaces()));
    queueBytes = host.shard().memory().budget().queueLimitBytes(2 * QUEUE_BYTES) / 2;
    room = new Semaphore(queueBytes);
    // The shards of a region so spread over the peer's nodes.
    attempt = ThreadLocalRandom.current().nextInt(addresses());
    thread = Thread.ofVirtual().name("region-link-" + plan.peer().id()).unstarted(this::run);
  }

  private int addresses() {
    return plan.peer().access().addresses().size();
  }

  LinkPlan plan() {
    return plan;
  }

  /** Completes when a relay has applied everything, and fails when any link ends before that. */
  CompletableFuture<Void> end() {
    return end;
  }

  void start() {
    Futures.whenDone(end, (_, _) -> thread.interrupt());
    thread.start();
  }

  /** After a call on the shard thread, the link applies nothing more. */
  void close(String reason) {
    end.completeExceptionally(new IOException(reason));
  }

  private void run() {
    try {
      while (!end.isDone() && !pullOnce()) {
        long pauseMs = ThreadLocalRandom.current().nextLong(backoffMs / 2, backoffMs);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
        if (++attempt % addresses() == 0) {
          backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS);
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** Uses one connection, and returns whether the link needs no other. */
  private boolean pullOnce() throws InterruptedException {
    PeerDialer dialer = new PeerDialer(host.config().configuration());
    try (RespClient client = dialer.connect(plan.own(), plan.peer(), attempt)) {
      LinkConnection connection = new LinkConnection(client, plan.hello(fromMs, cursor));
      Delivery delivery;
      do {
        delivery = receive(connection);
      } while (!plan.isRelay() || delivery.getBehind());
      host.scheduler().execute(() -> applier.add(List.of(), () -> end.complete(null)));
    } catch (PeerError | RespClient.ErrorReply e) {
      failed(stateAfter(String.valueOf(e.getMessage())), e);
    } catch (OperationCheck.UnknownOperation e) {
      failed(LinkState.STOPPED, e);
    } catch (IOException | RuntimeException e) {
      failed(LinkState.DOWN, e);
    }
    return plan.isRelay();
  }

  private Delivery receive(LinkConnection connection) throws IOException, InterruptedException {
    Head head = connection.next();
    Delivery delivery = head.delivery();
    head.skewMs().ifPresent(skewMs -> status.skewMs = skewMs);
    status.neededMs = Math.max(status.neededMs, delivery.getNeededMs());
    host.scheduler().execute(() -> notePeer(delivery));
    Runnable release = reserve(head.segmentBytes());
    List<Segment> segments;
    try {
      segments = check.decode(connection.segments(head));
    } catch (IOException | RuntimeException e) {
      release.run();
      throw e;
    }
    host.scheduler().execute(() -> applier.add(segments, release));
    status.receivedBytes.add(head.segmentBytes());
    if (!delivery.getCursor().isEmpty()) {
      cursor = delivery.getCursor();
      backoffMs = FIRST_BACKOFF_MS;
      if (!end.isDone() && status.enter(LinkState.UP, "")) {
        LOG.info("The link from {} is up", plan.peer().name());
      }
    }
    return delivery;
  }

  /** On the shard thread. */
  private void notePeer(Delivery delivery) {
    host.shard().time().advanceEra(delivery.getEra());
    RegionJournal.of(host.shard())
        .notePeer(plan.peer().id(), delivery.getFeatureVersion(), delivery.getAcknowledgedTime());
  }

  /** Waits for room for a page, and returns the task that gives it back. */
  private Runnable reserve(int pageBytes) throws IOException, InterruptedException {
    int permits = (int) Math.min((long) pageBytes + PAGE_OVERHEAD_BYTES, queueBytes);
    while (!room.tryAcquire(permits, MAX_BACKOFF_MS, TimeUnit.MILLISECONDS)) {
      if (applier.waitsForClock) {
        // A correction of the peer's clock would stay unread behind the queued pages.
        throw new IOException("its clock is far ahead of this region's");
      }
    }
    if (pageBytes <= 2L * queueBytes) {
      return () -> room.release(permits);
    }
    BackgroundReservation memory =
        new BackgroundReservation(host.shard(), new ShardQuestion(host.scheduler()));
    Runnable release =
        () -> {
          memory.release();
          room.release(permits);
        };
    try {
      memory.resize((long) COPIES * pageBytes);
    } catch (IOException | RuntimeException e) {
      release.run();
      throw e;
    }
    return release;
  }

  private static LinkState stateAfter(String error) {
    return switch (error.split(" ", 2)[0]) {
      case LinkCommands.REFUSED, "WRONGPASS", "NOAUTH", "NOPERM", "ERR" -> LinkState.REFUSED;
      case LogReader.EXPIRED, LogReader.FOREIGN -> LinkState.LOST;
      default -> LinkState.DOWN;
    };
  }

  private void failed(LinkState state, Exception failure) {
    if (end.isDone()) {
      return;
    }
    String message = Failures.reason(failure);
    String cause =
        state == LinkState.LOST
            ? "its logs and archive no longer have what this region lacks" + detail(message)
            : message;
    Endpoint address = PeerDialer.address(plan.peer(), attempt);
    String reason = PeerStatus.oneLine(address.host() + ":" + address.port() + ": " + cause);
    status.failures.increment();
    attemptsDown = state == LinkState.DOWN ? attemptsDown + 1 : 0;
    // An address that is down must not hide what another one has answered.
    boolean knowsMore =
        attemptsDown > 0 && attemptsDown < addresses() && status.condition().state().isAnswer();
    if (plan.isRelay()) {
      host.scheduler().execute(() -> close(reason));
    } else if (!knowsMore && status.enter(state, reason)) {
      LOG.warn("The link from {} is {}: {}", plan.peer().name(), state.text(), reason);
    }
  }

  /** The shard and the cause in an error of the change cursor, without its advice to clients. */
  private static String detail(String error) {
    int start = error.indexOf(" (");
    int end = error.lastIndexOf(')');
    return start >= 0 && end > start ? error.substring(start, end + 1) : "";
  }
}
