package io.engramdb.node.oidc;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cached keys of an issuer, which a thread of its own refreshes. A failed fetch leaves them as
 * they are. Thread-safe; no method waits for the issuer.
 */
final class IssuerKeys implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);
  private static final int MAX_WITHDRAWN = 64;
  private static final int MAX_ERROR_CHARS = 400;

  /**
   * When the keys are fetched.
   *
   * @param period after a success; it bounds how long a withdrawn key works
   * @param retry after a failure
   * @param minPause before any further fetch, so that strangers cannot flood the issuer
   * @param maxWait of a login for a fetch; below the patience of {@code engram endpoint}
   */
  record Schedule(Duration period, Duration retry, Duration minPause, Duration maxWait) {
    static final Schedule DEFAULT =
        new Schedule(
            Duration.ofMinutes(1),
            Duration.ofSeconds(5),
            Duration.ofSeconds(2),
            Duration.ofSeconds(4));
  }

  /**
   * The state after a fetch.
   *
   * @param withdrawn the ids of keys that the issuer no longer lists, newest first
   * @param error why the last fetch has failed; empty after a success
   */
  record Snapshot(List<JWK> keys, List<String> withdrawn, String error) {}

  final KeySource source;
  private final Schedule schedule;
  private final Thread thread;
  private volatile Snapshot snapshot = new Snapshot(List.of(), List.of(), "not fetched yet");

  /** Null unless a login has asked for a fetch that has not begun. */
  private @Nullable CompletableFuture<Boolean> requested;

  IssuerKeys(KeySource source, Schedule schedule) {
    this.source = source;
    this.schedule = schedule;
    thread = Thread.ofPlatform().name("oidc-keys").daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  Snapshot snapshot() {
    return snapshot;
  }

  /**
   * Asks for a fetch. The result is true once the keys have changed or a later fetch has confirmed
   * them, and false if that fails or takes too long.
   */
  synchronized CompletableFuture<Boolean> refresh() {
    if (requested == null || requested.isDone()) {
      requested =
          new CompletableFuture<Boolean>()
              .completeOnTimeout(false, schedule.maxWait().toMillis(), TimeUnit.MILLISECONDS);
      notifyAll();
    }
    return requested;
  }

  private void run() {
    try {
      CompletableFuture<Boolean> waiting = null;
      while (true) {
        List<JWK> before = snapshot.keys();
        boolean fetched = fetch();
        complete(waiting, fetched);
        if (!snapshot.keys().equals(before)) {
          complete(awaitRequest(Duration.ZERO, Duration.ZERO), true);
        }
        waiting = awaitRequest(schedule.minPause(), fetched ? schedule.period() : schedule.retry());
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private static void complete(@Nullable CompletableFuture<Boolean> waiting, boolean fetched) {
    if (waiting != null) {
      waiting.complete(fetched);
    }
  }

  /** Returns after the pause at the earliest, and with null if no login asks within the limit. */
  private synchronized @Nullable CompletableFuture<Boolean> awaitRequest(
      Duration pause, Duration limit) throws InterruptedException {
    long start = System.nanoTime();
    for (long left = pause.toNanos(); left > 0; ) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
      left = (requested == null ? limit : pause).toNanos() - (System.nanoTime() - start);
    }
    CompletableFuture<Boolean> taken = requested;
    requested = null;
    return taken;
  }

  private boolean fetch() throws InterruptedException {
    try {
      install(source.fetch());
      return true;
    } catch (IOException e) {
      failed(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      failed(e.toString());
    }
    return false;
  }

  private void install(JWKSet fetched) {
    Snapshot before = snapshot;
    List<JWK> keys = fetched.toPublicJWKSet().getKeys();
    List<String> withdrawn =
        Stream.concat(before.keys().stream().map(JWK::getKeyID), before.withdrawn().stream())
            .filter(Objects::nonNull)
            .filter(id -> fetched.getKeyByKeyId(id) == null)
            .distinct()
            .limit(MAX_WITHDRAWN)
            .toList();
    snapshot = new Snapshot(keys, withdrawn, "");
    if (!before.error().isEmpty() || !keys.equals(before.keys())) {
      LOG.info("The OpenID Connect issuer {} has {} keys", source.issuer(), keys.size());
    }
  }

  /** The message may quote the issuer, and becomes a line of INFO. */
  private void failed(String message) {
    Snapshot before = snapshot;
    String error =
        message.substring(0, Math.min(message.length(), MAX_ERROR_CHARS)).replaceAll("[^ -~]", " ");
    snapshot = new Snapshot(before.keys(), before.withdrawn(), error);
    if (!error.equals(before.error()) && !Thread.currentThread().isInterrupted()) {
      LOG.warn(
          "Cannot fetch the keys of the OpenID Connect issuer; {} known keys stay in use: {}",
          before.keys().size(),
          error);
    }
  }

  /** Logins that wait for a fetch continue after {@link Schedule#maxWait}. */
  @Override
  public void close() {
    thread.interrupt();
  }
}
