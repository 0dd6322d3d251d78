package io.engramdb.node.monitoring;

import io.engramdb.node.metrics.SidecarStatus;
import io.engramdb.node.net.HttpEndpoint.Page;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The metrics and health checks of {@code engram endpoint}. */
@NullMarked
public final class SidecarPages {
  private static final long ANSWER_SECONDS = 5;
  private static final String PREFIX = "engram_endpoint_";

  private final Executor loop;
  private final Supplier<SidecarStatus> status;
  private final Supplier<@Nullable Instant> certificateExpiry;
  private volatile boolean stopping;

  /** The status is read on the event loop. */
  public SidecarPages(
      Executor loop,
      Supplier<SidecarStatus> status,
      Supplier<@Nullable Instant> certificateExpiry) {
    this.loop = loop;
    this.status = status;
    this.certificateExpiry = certificateExpiry;
  }

  public Map<String, Supplier<Page>> byPath() {
    return Map.of(
        "/metrics", () -> answer(this::metrics),
        "/health/live", () -> answer(_ -> Page.text(200, "alive")),
        "/health/ready", () -> answer(this::ready));
  }

  /** Fails the readiness check from now on. */
  public void stopping() {
    stopping = true;
  }

  private Page answer(Function<SidecarStatus, Page> page) {
    try {
      return page.apply(
          CompletableFuture.supplyAsync(status, loop)
              .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
              .join());
    } catch (CompletionException stalled) {
      return Page.text(503, "the event loop does not answer");
    }
  }

  private Page ready(SidecarStatus now) {
    String problem = stopping ? "stopping" : now.problem();
    return problem == null ? Page.text(200, "ready") : Page.text(503, problem);
  }

  private Page metrics(SidecarStatus now) {
    MetricsText text = new MetricsText();
    text.flag(
        PREFIX + "ready",
        "Whether the readiness check passes.",
        !stopping && now.problem() == null);
    text.gauge(PREFIX + "watched_nodes", "Nodes that report the topology.", now.watchedNodes());
    text.gauge(PREFIX + "shards", "Known shards.", now.shards());
    text.gauge(
        PREFIX + "shards_without_primary",
        "Shards without a known primary.",
        now.shardsWithoutPrimary());
    text.gauge(PREFIX + "clients", "Connected clients.", now.clients());
    text.gauge(
        PREFIX + "buffer_bytes",
        "Heap in use for requests and replies.",
        (double) now.bufferBytes());
    text.gauge(
        PREFIX + "buffer_limit_bytes", "Heap available for them.", (double) now.bufferLimitBytes());
    count(text, "connections_received", "Accepted connections.", now.connectionsReceived());
    count(
        text, "connections_rejected", "Connections refused by a limit.", now.connectionsRejected());
    count(text, "input_bytes", "Bytes received from clients.", now.inputBytes());
    count(text, "output_bytes", "Bytes sent to clients.", now.outputBytes());
    count(text, "recovered_links", "Lost links settled by receipts.", now.recoveredLinks());
    count(
        text,
        "aborted_clients",
        "Clients closed without their replies, or killed.",
        now.abortedClients());
    count(text, "evicted_clients", "Clients closed for lack of memory.", now.evictedClients());
    count(
        text, "timed_out_requests", "Requests answered with CLUSTERDOWN.", now.timedOutRequests());
    Instant expiry = certificateExpiry.get();
    if (expiry != null) {
      text.gauge(
          PREFIX + "certificate_expiry_timestamp_seconds",
          "When the certificate for clients expires.",
          (double) expiry.getEpochSecond());
    }
    return new Page(200, MetricsText.CONTENT_TYPE, text.bytes());
  }

  private static void count(MetricsText text, String name, String help, long value) {
    text.counter(PREFIX + name, help, (double) value);
  }
}
