package io.engramdb.node.proxy;

import io.engramdb.node.net.Link;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link WatchLink}s of {@code engram endpoint} open, and merges their views. With two
 * links, a node that hangs does not hide its own replacement.
 */
@NullMarked
final class ClusterWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterWatcher.class);
  private static final int LINKS = 2;
  private static final long TICK_MS = 50;

  /** How long an address rests after a failure. */
  private static final long RETRY_MS = 250;

  /** How often a node that wants a login is asked again. */
  private static final long LOGIN_RETRY_MS = 1000;

  private static final long WARNING_MS = 10_000;
  private static final int MAX_OFFERS = 1024;

  /** Credentials to try on a watch link. */
  static final class Offer {
    final Credentials credentials;
    boolean refused;

    Offer(Credentials credentials) {
      this.credentials = credentials;
    }
  }

  SidecarView view = SidecarView.NONE;
  SidecarCommands commands = SidecarCommands.NONE;

  private final SidecarHost host;
  private final Link.Dialer dialer;
  private final List<Route.Node> seeds;

  /** The link whose view has changed last is at the end. */
  private final List<WatchLink> links = new ArrayList<>();

  /** When each address may be tried again. The one that was tried longest ago is next. */
  private final Map<Route.Node, Long> retryAtMs = new HashMap<>();

  /** The logins of waiting clients. */
  private final ArrayDeque<Offer> offers = new ArrayDeque<>();

  /** It outlives its client, so that an idle endpoint can still follow the cluster. */
  private @Nullable ClientLogin lastLogin;

  private String failure = "no node has answered yet";
  private boolean refused;
  private long refusedAtMs;
  private long lastAnswerMs;
  private long nextWarningMs = LOGIN_RETRY_MS;

  /** Counts ticks, so that a pause of this process times nothing out. */
  private long nowMs = 1;

  ClusterWatcher(SidecarHost host, Link.Dialer dialer, List<Route.Node> seeds) {
    this.host = host;
    this.dialer = dialer;
    this.seeds = seeds;
  }

  long nowMs() {
    return nowMs;
  }

  private List<WatchLink> live() {
    return links.stream().filter(link -> link.state == WatchLink.State.LIVE).toList();
  }

  int liveLinks() {
    return live().size();
  }

  /** Whether nodes answer, but none reports without a login. */
  boolean needsLogin() {
    return liveLinks() == 0
        && links.stream().anyMatch(link -> link.wantsLogin && link.state != WatchLink.State.ENDED);
  }

  /** Whether a node has answered, and refused this endpoint. */
  boolean isRefused() {
    return refused;
  }

  /** Whether a node has answered within that time. */
  boolean hasAnswerWithin(long limitMs) {
    return lastAnswerMs != 0 && nowMs - lastAnswerMs < limitMs;
  }

  String problem() {
    return "engram endpoint has not reached the cluster: " + failure;
  }

  boolean takesOffers() {
    return offers.size() < MAX_OFFERS;
  }

  Offer offer(Credentials credentials) {
    offers.add(new Offer(credentials));
    return offers.getLast();
  }

  void remember(ClientLogin login) {
    lastLogin = login;
  }

  void tick() {
    host.scheduler().schedule(this::tick, TICK_MS);
    nowMs += TICK_MS;
    for (WatchLink link : List.copyOf(links)) {
      link.endIfSilent();
      if (link.state == WatchLink.State.ENDED) {
        links.remove(link);
        link.close();
        merge();
      } else if (link.state == WatchLink.State.NEEDS_LOGIN) {
        logIn(link);
      }
    }
    if (liveLinks() > 0 || needsLogin()) {
      noteAnswer();
    } else if (nowMs >= nextWarningMs && !hasAnswerWithin(LOGIN_RETRY_MS)) {
      nextWarningMs = nowMs + WARNING_MS;
      LOG.warn("Cannot reach the cluster, and keeps trying: {}", failure);
    }
    if (links.size() < LINKS) {
      nextAddress().ifPresent(address -> links.add(new WatchLink(this, dialer, address)));
    }
  }

  private void noteAnswer() {
    lastAnswerMs = nowMs;
    refused = false;
  }

  private void logIn(WatchLink link) {
    if (!offers.isEmpty()) {
      link.ask(offers.removeFirst());
    } else if (link.offer == null || nowMs - link.lastActiveMs >= LOGIN_RETRY_MS) {
      ClientLogin login = host.anyLogin().orElse(lastLogin);
      if (login != null) {
        link.ask(new Offer(login.credentials));
      } else if (nowMs - link.lastActiveMs >= LOGIN_RETRY_MS) {
        link.ask(null);
      }
    }
  }

  /**
   * The seeds count only while no node reports, because one may be another name of a known node.
   */
  private Optional<Route.Node> nextAddress() {
    List<Route.Node> candidates = new ArrayList<>(view.nodes());
    if (liveLinks() == 0) {
      candidates.addAll(seeds);
    }
    retryAtMs.keySet().removeIf(node -> !view.nodes().contains(node) && !seeds.contains(node));
    // Spreads the endpoints of many applications over the nodes.
    Collections.shuffle(candidates);
    return candidates.stream()
        .filter(node -> retryAtMs.getOrDefault(node, 0L) <= nowMs)
        .filter(node -> links.stream().noneMatch(link -> leadsTo(link, node)))
        .min(
            Comparator.<Route.Node>comparingLong(node -> retryAtMs.getOrDefault(node, 0L))
                .thenComparing(this::sharesHost));
  }

  private boolean sharesHost(Route.Node node) {
    return links.stream().anyMatch(link -> link.address.host().equals(node.host()));
  }

  private static boolean leadsTo(WatchLink link, Route.Node node) {
    return (link.address.host().equals(node.host()) && link.address.port() == node.port())
        || (!node.id().isEmpty() && node.id().equals(link.view.text(SidecarView.NODE)));
  }

  void viewChanged(WatchLink link) {
    String node = link.view.text(SidecarView.NODE);
    List<WatchLink> others = live().stream().filter(other -> !other.equals(link)).toList();
    // A node's former address may belong to another cluster. Only a seed may lead to a new one.
    if (!link.view.text(SidecarView.CLUSTER).equals(view.text(SidecarView.CLUSTER))
        && !(others.isEmpty() && isSeed(link.address))) {
      link.closed("it belongs to another cluster");
    } else if (others.stream().anyMatch(other -> other.view.text(SidecarView.NODE).equals(node))) {
      link.closed("it is watched already");
    } else {
      link.offer = null;
      offers.clear();
      links.remove(link);
      links.add(link);
      // Clients are served from here on, so the readiness must not wait for the next tick.
      noteAnswer();
      merge();
    }
  }

  private boolean isSeed(Route.Node address) {
    return seeds.stream()
        .anyMatch(seed -> seed.host().equals(address.host()) && seed.port() == address.port());
  }

  /** A node that is starting or cut off knows fewer slots or primaries than the other. */
  private void merge() {
    List<WatchLink> ranked = new ArrayList<>(live());
    if (ranked.isEmpty()) {
      return;
    }
    ranked.sort(
        Comparator.<WatchLink>comparingInt(link -> link.view.slotCount(_ -> true))
            .thenComparingInt(link -> link.view.slotCount(Route::isLive)));
    commands =
        ranked.stream()
            .map(link -> link.commands)
            .max(Comparator.comparingInt(each -> each.sizeBytes))
            .orElseThrow();
    SidecarView earlier = view;
    view = ranked.getLast().view.withNewerPrimaries(ranked.getFirst().view).following(earlier);
    logChanges(earlier);
    host.viewChanged(earlier);
  }

  private void logChanges(SidecarView earlier) {
    Routes before = new Routes(earlier.routes());
    for (Route route : view.routes()) {
      Route.Node primary = route.primary();
      Route old = before.ofShard(route.shard());
      if (primary != null && (old == null || !primary.equals(old.primary()))) {
        LOG.info("Shard {} has the primary {}:{}", route.shard(), primary.host(), primary.port());
      }
    }
  }

  void loginRefused(WatchLink link) {
    Offer offer = link.offer;
    if (offer != null) {
      offer.refused = true;
      if (lastLogin != null && lastLogin.credentials.equals(offer.credentials)) {
        lastLogin = null;
      }
    }
    if (!offers.isEmpty()) {
      link.ask(offers.removeFirst());
    }
  }

  void ended(WatchLink link, String reason) {
    retryAtMs.put(link.address, nowMs + RETRY_MS);
    if (link.offer != null && !link.offer.refused && liveLinks() == 0) {
      offers.addFirst(link.offer);
    }
    // A node's refusal explains more than another node's silence.
    boolean isRefusal = reason.startsWith("-");
    if (isRefusal || !refused || nowMs - refusedAtMs > WARNING_MS) {
      refused = isRefusal;
      refusedAtMs = nowMs;
      failure = link.address.host() + ":" + link.address.port() + ": " + explain(reason);
    }
  }

  private static String explain(String reason) {
    if (reason.startsWith("-ERR unknown command") || reason.startsWith("-NOAUTH")) {
      return "this is no client port of a node with feature version 4";
    }
    return reason.replaceFirst("^-(ERR )?", "").replaceAll("[^ -~]+", " ");
  }
}
