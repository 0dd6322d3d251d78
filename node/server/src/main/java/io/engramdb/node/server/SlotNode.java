package io.engramdb.node.server;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.EffectSlots;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.engine.KeyPredicate;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.feature.Features;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.resharding.SlotMover;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/** What this node is to whoever moves slots. */
record SlotNode(
    ClusterNews news,
    ShardPicture picture,
    ImportDialer dialer,
    MessageHub hub,
    Features features,
    Path spoolDirectory)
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
  public void invalidateCaches(KeyPredicate keys) {
    hub.invalidateMoved(keys);
  }

  @Override
  public void unsubscribe(Predicate<Bytes> shardChannels) {
    hub.unsubscribeMoved(shardChannels);
  }

  @Override
  public void announce() {
    news.look(picture.report(), true);
  }

  @Override
  public String shardId() {
    return picture.shardId();
  }

  @Override
  public long appliedIndex() {
    return picture.appliedIndex();
  }

  @Override
  public RespClient connect(ClusterNode node, int timeoutMs) throws IOException {
    return dialer.connect(node, timeoutMs);
  }

  @Override
  public EffectSlots.Finder slotFinder() {
    return new CommandKeys(features)::slotsOf;
  }
}
