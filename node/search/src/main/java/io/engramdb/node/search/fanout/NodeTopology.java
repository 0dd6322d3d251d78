package io.engramdb.node.search.fanout;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.peer.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The shards and nodes that a running node knows. */
public final class NodeTopology implements Topology {
  /** Stands for the id of this node's shard, which has none outside cluster mode. */
  private static final String OWN_SHARD = "own";

  private final ServerFeature.Host host;
  private @Nullable ClusterView routedView;
  private List<Route> otherRoutes = List.of();

  public NodeTopology(ServerFeature.Host host) {
    this.host = host;
  }

  /** Whether this node's log has said which slots the shard owns, or there are no slots. */
  public boolean knowsOwnSlots() {
    Keyspaces keyspaces = host.shard().keyspaces();
    return !keyspaces.hasSlots() || keyspaces.slots().owned() != null;
  }

  /** Whether every key belongs to this node's shard. */
  public boolean hasAllSlots() {
    return knowsOwnSlots() && host.shard().keyspaces().slots().visible().equals(SlotSet.ALL);
  }

  @Override
  public List<Route> routes() {
    boolean leads = host.shard().state().elected();
    ShardMember member = leads ? null : host.status().primary();
    Peer primary = member == null || member.equals(host.status().self()) ? null : host.peer(member);
    ClusterView view = view();
    List<Route> routes = new ArrayList<>();
    SlotSet slots = view == null ? SlotSet.ALL : view.ownShard().slots();
    routes.add(new Route(OWN_SHARD, slots, true, leads, primary));
    if (view != null) {
      routes.addAll(otherRoutes(view));
    }
    return routes;
  }

  private List<Route> otherRoutes(ClusterView view) {
    @SuppressWarnings("ReferenceEquality") // A view is replaced whenever it changes.
    boolean current = view == routedView;
    if (!current) {
      routedView = view;
      otherRoutes = otherShards(view).stream().map(this::route).toList();
    }
    return otherRoutes;
  }

  private Route route(ShardDescriptor shard) {
    ClusterNode node = shard.live() ? shard.primary() : null;
    return new Route(
        shard.id(), shard.slots(), false, false, node == null ? null : host.peer(shard, node));
  }

  /** The other data nodes of all shards whose node ids pass a test. */
  public List<Peer> nodes(Predicate<String> nodeIds) {
    return host.dataNodes(nodeIds);
  }

  private @Nullable ClusterView view() {
    Supplier<ClusterView> views = host.clusterView();
    return views == null ? null : views.get();
  }

  private static List<ShardDescriptor> otherShards(ClusterView view) {
    return view.shards().subList(1, view.shards().size());
  }
}
