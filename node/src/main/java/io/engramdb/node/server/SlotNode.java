package io.engramdb.node.server;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.resharding.SlotMover;
import io.engramdb.node.session.SessionRegistry;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What this node is to whoever moves slots. */
record SlotNode(
    ClusterNews news,
    ShardPicture picture,
    SourceSettings settings,
    MessageHub hub,
    SessionRegistry sessions)
    implements SlotMover.Node {

  @Override
  public List<ShardDescriptor> others() {
    return news.others();
  }

  @Override
  public List<Move> offered() {
    return news.offered(picture.shardId());
  }

  @Override
  public void slotsLeave() {
    hub.slotsLeave();
  }

  /** They connect again, and find the right node as they did the first time. */
  @Override
  public void dismissListeners(SlotSet slots) {
    Set<ConnectedClient> listeners =
        hub.listenersOf(name -> slots.contains(CommandKeys.slotOf(name.array())));
    if (!listeners.isEmpty()) {
      sessions.kill(listeners::contains);
    }
  }

  @Override
  public String shardId() {
    return picture.shardId();
  }

  @Override
  public @Nullable ServerAddress primaryOf(ShardDescriptor shard) {
    ClusterNode primary = shard.primary();
    return primary == null || !shard.live()
        ? null
        : settings.ofCluster(primary.ip(), primary.port());
  }

  @Override
  public Function<byte[][], List<byte[]>> keyFinder() {
    return new CommandKeys()::of;
  }

  @Override
  public int slotOf(byte[] key) {
    return CommandKeys.slotOf(key);
  }
}
