package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.Args;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What one node reports to {@code engram endpoint} about the cluster.
 *
 * @param facts the {@link #PARAMETERS} and the other values that the constants name
 * @param nodes all data nodes, at the addresses that clients are told
 */
@NullMarked
record SidecarView(Map<String, String> facts, List<Route> routes, List<Route.Node> nodes) {
  static final String NODE = "node";
  static final String CLUSTER = "cluster";
  static final String FEATURE_VERSION = "feature-version";
  static final String SPANS = "transactions-across-shards";
  static final String REGION = "region";
  static final String EVENTS = "keyspace-events";
  static final String OPEN = "open";
  static final String PROTECTED = "protected";

  static final List<String> PARAMETERS =
      List.of(
          "atomic-multi-key",
          "atomic-multi-key-strict",
          "client-allow-list",
          "client-query-buffer-limit",
          "cluster-enabled",
          "endpoint-timeout-ms",
          "proto-max-bulk-len",
          "tcp-keepalive",
          "timeout",
          "tls-auth-clients-user");

  /** Before the first node has answered. */
  static final SidecarView NONE = new SidecarView(Map.of(), List.of(), List.of());

  static SidecarView of(Map<String, String> facts, ClusterView view, boolean clusterMode) {
    Map<String, Route.Node> nodes = new LinkedHashMap<>();
    for (ClusterNode node : view.nodes()) {
      nodes.put(node.id(), announced(view, node));
    }
    List<Route> routes = new ArrayList<>();
    for (ShardDescriptor shard : view.shards()) {
      ClusterNode primary = shard.live() ? shard.primary() : null;
      Route route = Route.of(view, shard, clusterMode);
      routes.add(route.withPrimary(primary == null ? null : announced(view, primary)));
    }
    return new SidecarView(facts, routes, List.copyOf(nodes.values()));
  }

  private static Route.Node announced(ClusterView view, ClusterNode node) {
    boolean byName =
        view.endpoints() == ClusterView.Endpoints.HOSTNAME && !node.hostname().isEmpty();
    String host = byName ? node.hostname() : node.announced().host();
    return new Route.Node(node.id(), host, node.announced().port(), /* local= */ false);
  }

  String text(String name) {
    return facts.getOrDefault(name, "");
  }

  boolean flag(String name) {
    return text(name).equals("yes");
  }

  /** A single node may not know the address under which it is reached. */
  SidecarView reachedAt(Route.Node address) {
    if (nodes.size() != 1 || !nodes.getFirst().id().equals(text(NODE))) {
      return this;
    }
    Route.Node only =
        new Route.Node(text(NODE), address.host(), address.port(), /* local= */ false);
    return new SidecarView(
        facts,
        routes.stream().map(route -> route.isLive() ? route.withPrimary(only) : route).toList(),
        List.of(only));
  }

  int slotCount(Predicate<Route> counted) {
    return routes.stream()
        .filter(counted)
        .map(Route::slots)
        .reduce(SlotSet.NONE, SlotSet::plus)
        .size();
  }

  /** Takes over the primaries that another node has learned of earlier. */
  SidecarView withNewerPrimaries(SidecarView other) {
    Routes others = new Routes(other.routes);
    List<Route> merged = new ArrayList<>();
    for (Route own : routes) {
      Route route = others.ofShard(own.shard());
      boolean newer =
          route != null
              && (route.epoch() > own.epoch()
                  || (route.epoch() == own.epoch() && route.isLive() && !own.isLive()));
      merged.add(newer ? requireNonNull(route) : own);
    }
    return new SidecarView(facts, merged, nodes);
  }

  /** Keeps the shards that a starting node has not discovered yet, and puts the anchor first. */
  SidecarView following(SidecarView earlier) {
    Map<String, Route> byShard = new TreeMap<>();
    Set<Route.Node> known = new LinkedHashSet<>(nodes);
    if (text(CLUSTER).equals(earlier.text(CLUSTER)) && slotCount(_ -> true) < SlotSet.COUNT) {
      earlier.routes.forEach(route -> byShard.put(route.shard(), route));
      known.addAll(earlier.nodes);
    }
    routes.forEach(route -> byShard.put(route.shard(), route));
    List<Route> ordered =
        byShard.values().stream().sorted(Comparator.comparingInt(SidecarView::firstSlot)).toList();
    return new SidecarView(facts, ordered, List.copyOf(known));
  }

  private static int firstSlot(Route route) {
    return route.slots().isEmpty() ? SlotSet.COUNT : route.slots().ranges().getFirst().first();
  }

  byte[] encode() {
    return Words.pack(
        List.of(
            Words.packTexts(
                facts.entrySet().stream()
                    .flatMap(fact -> Stream.of(fact.getKey(), fact.getValue()))),
            Words.pack(routes.stream().map(SidecarView::encodeRoute).toList()),
            Words.pack(nodes.stream().map(SidecarView::encodeNode).toList())));
  }

  private static byte[] encodeRoute(Route route) {
    Route.Node primary = route.primary();
    return Words.pack(
        List.of(
            Words.of(route.shard()),
            Words.of(route.slots().toString()),
            primary == null ? new byte[0] : encodeNode(primary),
            Words.of(route.epoch()),
            Words.of(route.fingerprint())));
  }

  private static byte[] encodeNode(Route.Node node) {
    return Words.pack(List.of(Words.of(node.id()), Words.of(node.host()), Words.of(node.port())));
  }

  static SidecarView decode(byte[] payload) {
    Args parts = Words.unpack(payload);
    List<String> words = Words.unpackTexts(parts.copy(0));
    Map<String, String> facts = new HashMap<>();
    for (int i = 0; i < words.size(); i += 2) {
      facts.put(words.get(i), words.get(i + 1));
    }
    return new SidecarView(
        facts,
        Words.unpackLists(parts.copy(1)).stream().map(SidecarView::decodeRoute).toList(),
        Words.unpackLists(parts.copy(2)).stream().map(SidecarView::decodeNode).toList());
  }

  private static Route decodeRoute(Args words) {
    return new Route(
        words.text(0),
        SlotSet.parseOrNone(words.text(1)),
        words.length(2) == 0 ? null : decodeNode(Words.unpack(words.copy(2))),
        words.longAt(3),
        words.longAt(4));
  }

  private static Route.Node decodeNode(Args words) {
    return new Route.Node(words.text(0), words.text(1), (int) words.longAt(2), /* local= */ false);
  }
}
