package io.engramdb.node.extension;

import com.google.protobuf.MessageLite;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.peer.CallType;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.Peer;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The shards and nodes that a feature can reach. Shard thread only. */
public final class Peers {

  /**
   * What the node provides.
   *
   * @param views the cluster view, which has one shard unless {@code clusterEnabled}
   * @param members reaches the members of this shard, by name
   * @param cluster reaches the nodes of other shards, by log address
   */
  public record Parts(
      Shard shard,
      ShardScheduler scheduler,
      String shardId,
      ShardStatus status,
      Supplier<ClusterView> views,
      boolean clusterEnabled,
      ClusterNews news,
      MessageRouter members,
      MessageRouter cluster) {}

  private final Parts parts;
  private @Nullable ClusterView routedView;
  private List<Route> otherRoutes = List.of();

  public Peers(Parts parts) {
    this.parts = parts;
  }

  /** Answers a type of call from all shards, and returns the means to make such calls. */
  public <Q extends MessageLite, R extends MessageLite> PrimaryCall<Q, R> serve(
      CallType<Q, R> type, Function<Q, CompletableFuture<R>> handler) {
    routers().forEach(router -> router.serve(type, request -> handler.apply(request.body())));
    return new PrimaryCall<>(this, parts.scheduler(), type, handler);
  }

  /** Reaches the members of this shard, by name. */
  public MessageRouter members() {
    return parts.members();
  }

  /** The routers on which the messages of this shard and of the others arrive. */
  public List<MessageRouter> routers() {
    return List.of(parts.members(), parts.cluster());
  }

  /** The id of this node's shard. */
  public String shardId() {
    return parts.shardId();
  }

  public boolean isClusterEnabled() {
    return parts.clusterEnabled();
  }

  /** Null unless cluster mode is enabled. */
  public @Nullable ClusterView view() {
    return parts.clusterEnabled() ? parts.views().get() : null;
  }

  /** All shards, beginning with this node's. */
  public List<Route> routes() {
    return Stream.concat(Stream.of(ownRoute()), otherRoutes().stream()).toList();
  }

  private Route ownRoute() {
    boolean leads = parts.shard().state().elected();
    ShardMember member = leads ? null : parts.status().primary();
    Peer primary = member == null || member.equals(parts.status().self()) ? null : peer(member);
    ClusterView view = view();
    SlotSet slots = view == null ? SlotSet.ALL : view.ownShard().slots();
    return new Route(shardId(), slots, true, leads, primary);
  }

  private List<Route> otherRoutes() {
    ClusterView view = view();
    @SuppressWarnings("ReferenceEquality") // A view is replaced whenever it changes.
    boolean current = view == routedView;
    if (!current) {
      routedView = view;
      otherRoutes = otherShards(view).stream().map(this::routeTo).toList();
    }
    return otherRoutes;
  }

  private Route routeTo(ShardDescriptor shard) {
    ClusterNode node = shard.live() ? shard.primary() : null;
    Peer primary = node == null ? null : peer(shard, node);
    return new Route(shard.id(), shard.slots(), false, false, primary);
  }

  /** Null if this node does not know the shard. */
  public @Nullable Route route(String shard) {
    return find(route -> route.shard().equals(shard));
  }

  @Nullable Route find(Predicate<Route> wanted) {
    Route own = ownRoute();
    return wanted.test(own) ? own : otherRoutes().stream().filter(wanted).findAny().orElse(null);
  }

  /** A shard's primary; null if it is unknown or this node. */
  public @Nullable Peer primaryOf(String shard) {
    Route route = route(shard);
    return route == null ? null : route.primary();
  }

  /** The slots of each shard, in the order of their ids. */
  public Map<String, SlotSet> slotOwners() {
    Map<String, SlotSet> owners = new TreeMap<>();
    routes().forEach(route -> owners.put(route.shard(), route.slots()));
    return owners;
  }

  /** The other data nodes of all shards whose node ids pass a test. */
  public List<Peer> dataNodes(Predicate<String> nodeIds) {
    List<Peer> found = new ArrayList<>();
    for (ShardMember member : parts.status().members()) {
      if (member.holdsData()
          && !member.equals(parts.status().self())
          && nodeIds.test(member.nodeId())) {
        found.add(peer(member));
      }
    }
    for (ShardDescriptor shard : otherShards(view())) {
      for (ClusterNode node : shard.nodes()) {
        Peer peer = nodeIds.test(node.id()) ? peer(shard, node) : null;
        if (peer != null) {
          found.add(peer);
        }
      }
    }
    return found;
  }

  /** The other data nodes of one shard that seem to run. */
  public List<Peer> onlineNodes(String shard) {
    ClusterView view = parts.views().get();
    List<String> ids =
        view.shards().stream()
            .filter(each -> each.id().equals(shard))
            .flatMap(each -> each.nodes().stream())
            .filter(ClusterNode::online)
            .map(ClusterNode::id)
            .toList();
    return dataNodes(ids::contains);
  }

  private static List<ShardDescriptor> otherShards(@Nullable ClusterView view) {
    return view == null ? List.of() : view.shards().subList(1, view.shards().size());
  }

  private Peer peer(ShardMember member) {
    return new Peer(parts.members(), member.name());
  }

  /** Null while the node's address is unknown. */
  private @Nullable Peer peer(ShardDescriptor shard, ClusterNode node) {
    String address = parts.news().logAddress(shard.id(), node.id());
    return address == null ? null : new Peer(parts.cluster(), address);
  }
}
