package io.engramdb.node.extension;

import io.engramdb.node.backup.StoreOpener;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.DiskSpace;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ProcessStatus;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.metrics.ShardMetrics;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.Peer;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.shard.ReadBarrier;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A feature that also takes part in running shards. It is listed like any {@link Feature}. */
public interface ServerFeature extends Feature {

  /**
   * What a feature may use of one data node or snapshotter.
   *
   * @param durable the log, its retention and exports
   * @param logId the name of the shard in logs and stores
   * @param online whether a member of this shard seems to run
   * @param config unsubscribes its listeners when the shard restarts
   * @param clusterView null unless cluster mode is enabled
   * @param readBarriers lets a replica wait until it has every acknowledged change
   * @param memberMessages reaches the members of this shard, by name
   * @param clusterMessages reaches the nodes of other shards, by log address
   * @param directory the member's {@code dir}, in which a feature may have a subdirectory
   * @param dataKeys for the files in that subdirectory; empty without encryption at rest
   * @param stores opens a store with the node's keys
   * @param stopTasks see {@link #onStop}
   */
  record Host(
      Shard shard,
      DurableShard durable,
      String shardId,
      UUID logId,
      ShardScheduler scheduler,
      ConfigScope config,
      UserRegistry users,
      ShardStatus status,
      Predicate<ShardMember> online,
      ShardMetrics metrics,
      ProcessStatus process,
      @Nullable Supplier<ClusterView> clusterView,
      ClusterNews news,
      Supplier<ReadBarrier> readBarriers,
      MessageRouter memberMessages,
      MessageRouter clusterMessages,
      Path directory,
      DiskSpace disk,
      StoreOpener stores,
      Supplier<KeyRing> dataKeys,
      boolean isSnapshotter,
      Consumer<Runnable> stopTasks) {

    /**
     * Runs a task when the shard stops or restarts, after its ports and its log are closed. The
     * task does not run on the shard thread, and may block for a few seconds.
     */
    public void onStop(Runnable task) {
      stopTasks.accept(task);
    }

    public Peer peer(ShardMember member) {
      return new Peer(memberMessages, member.name());
    }

    /** A node of another shard; null while its address is unknown. */
    public @Nullable Peer peer(ShardDescriptor other, ClusterNode node) {
      String address = news.logAddress(other.id(), node.id());
      return address == null ? null : new Peer(clusterMessages, address);
    }

    /** The slots of each shard as this node knows them. Only the answers prove ownership. */
    public Map<String, SlotSet> slotOwners() {
      Map<String, SlotSet> owners = new TreeMap<>();
      if (clusterView == null) {
        owners.put(shardId, SlotSet.ALL);
      } else {
        clusterView.get().shards().forEach(each -> owners.put(each.id(), each.slots()));
      }
      return owners;
    }

    /** A shard's primary; null if it is unknown or this node. */
    public @Nullable Peer primaryOf(String id) {
      if (id.equals(shardId)) {
        ShardMember member = status.primary();
        return member == null || member.equals(status.self()) ? null : peer(member);
      }
      List<ShardDescriptor> shards = clusterView == null ? List.of() : clusterView.get().shards();
      for (ShardDescriptor other : shards) {
        ClusterNode node = other.primary();
        if (other.id().equals(id) && other.live() && node != null) {
          return peer(other, node);
        }
      }
      return null;
    }

    /** The other data nodes of all shards whose node ids pass a test. */
    public List<Peer> dataNodes(Predicate<String> nodeIds) {
      List<Peer> found = new ArrayList<>();
      for (ShardMember member : status.members()) {
        if (member.holdsData() && !member.equals(status.self()) && nodeIds.test(member.nodeId())) {
          found.add(peer(member));
        }
      }
      List<ShardDescriptor> shards = clusterView == null ? List.of() : clusterView.get().shards();
      // The first is this node's shard.
      for (int i = 1; i < shards.size(); i++) {
        for (ClusterNode node : shards.get(i).nodes()) {
          Peer peer = nodeIds.test(node.id()) ? peer(shards.get(i), node) : null;
          if (peer != null) {
            found.add(peer);
          }
        }
      }
      return found;
    }
  }

  /**
   * Registers message handlers and listeners. Called for each shard and again when it restarts,
   * before it loads its data.
   *
   * @return the commands that need the host. Tools do not know them, so they must not be logged
   */
  List<CommandFamily> install(Host host);
}
