package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.CommandError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Shares among the clients what is known about reaching each primary. */
final class Primaries {
  /** While a node fails, one client tries it per interval. */
  private static final long PROBE_MS = 40;

  private static final long ANNOUNCE_MS = 100;

  /** Subscribers get this long to reach a new primary before requests that can publish. */
  private static final long HEAD_START_MS = 100;

  /** A node counts as accepting links for this long after it has accepted one. */
  static final long ANSWERING_MS = 3000;

  private static final class Status {
    private @Nullable String failure;
    private long nextProbeMs;
    private long nextAnnouncementMs;
    private long headStartEndMs;
    private long answeringUntilMs;
  }

  private final LongSupplier clock;
  private final Map<Route.Node, Status> nodes = new HashMap<>();

  Primaries(LongSupplier clock) {
    this.clock = clock;
  }

  void update(Routes routes) {
    List<Route.Node> current =
        routes.all.stream()
            .filter(Route::isLive)
            .map(route -> requireNonNull(route.primary()))
            .toList();
    nodes.keySet().retainAll(current);
    for (Route.Node node : current) {
      if (!nodes.containsKey(node)) {
        Status status = new Status();
        status.headStartEndMs = clock.getAsLong() + HEAD_START_MS;
        nodes.put(node, status);
      }
    }
  }

  /** Nothing is remembered about a former primary. */
  private Status status(Route.@Nullable Node node) {
    return nodes.getOrDefault(node, new Status());
  }

  long headStartEndMs(Route route) {
    return status(route.primary()).headStartEndMs;
  }

  boolean mayConnect(Route.Node node) {
    Status status = status(node);
    if (status.failure != null && clock.getAsLong() < status.nextProbeMs) {
      return false;
    }
    status.nextProbeMs = clock.getAsLong() + PROBE_MS;
    return true;
  }

  /** Whether it is time to announce this endpoint's token to a node that has refused it. */
  boolean mayAnnounce(Route.Node node) {
    Status status = status(node);
    if (clock.getAsLong() < status.nextAnnouncementMs) {
      return false;
    }
    if (status.nextAnnouncementMs != 0) {
      status.failure = "the primary does not trust this node; check cluster-secret-file";
    }
    status.nextAnnouncementMs = clock.getAsLong() + ANNOUNCE_MS;
    return true;
  }

  void reached(Route.Node node) {
    Status status = status(node);
    status.failure = null;
    status.answeringUntilMs = clock.getAsLong() + ANSWERING_MS;
  }

  boolean isAcceptingLinks(Route.Node node) {
    return clock.getAsLong() < status(node).answeringUntilMs;
  }

  void failed(Route.Node node, String reason) {
    // An earlier release quotes the handshake, with the token, in its error.
    status(node).failure =
        reason.startsWith("-ERR unknown command")
            ? "the primary runs a release without the endpoint"
            : reason;
  }

  CommandError unavailable(@Nullable Route route) {
    String failure = route == null ? null : status(route.primary()).failure;
    return new CommandError(
        "CLUSTERDOWN",
        "No primary took the request within endpoint-timeout-ms"
            + (failure == null ? "" : ": " + failure));
  }
}
