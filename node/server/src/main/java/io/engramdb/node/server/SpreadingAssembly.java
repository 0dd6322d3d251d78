package io.engramdb.node.server;

import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.spreading.PrimarySpreader;
import io.engramdb.node.spreading.Site;
import io.engramdb.node.spreading.SpreadingMember;
import io.engramdb.node.spreading.SpreadingMessages;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects primary spreading to a data node of a cluster. */
record SpreadingAssembly(
    Site site,
    StorageAssembly storage,
    PeerAssembly peers,
    ShardPicture status,
    ShardOperations.Stopper stopper)
    implements SpreadingMember {

  /** Short, because clients wait during a transfer and this one is optional. */
  private static final long TRANSFER_TIMEOUT_MS = 2000;

  static void install(
      ShardContext context,
      StorageAssembly storage,
      PeerAssembly peers,
      ShardPicture status,
      ShardOperations.Stopper stopper) {
    if (!context.clusterEnabled() || context.isSnapshotter()) {
      return;
    }
    LogSettings settings = context.settings();
    Site site =
        new Site(settings.self().name(), context.health().processId(), settings.self().zone());
    PrimarySpreader spreader =
        new PrimarySpreader(
            new SpreadingAssembly(site, storage, peers, status, stopper),
            context.configuration(),
            () -> TimeUnit.NANOSECONDS.toMillis(context.scheduler().nanoTime()),
            settings.log().create() && !settings.log().joining(),
            context.health());
    peers.memberMessages().onShardThread(SpreadingMessages.TAGS, spreader::received);
    peers.clusterMessages().onShardThread(SpreadingMessages.TAGS, spreader::received);
    context.tasks().add(spreader::tick);
  }

  @Override
  public String shardId() {
    return status.shardId();
  }

  @Override
  public ShardState state() {
    return storage.shard().state();
  }

  @Override
  public @Nullable String leader() {
    if (state().elected()) {
      return site.member();
    }
    String leader = storage.durable().leader();
    return leader != null && replicas().contains(leader) ? leader : null;
  }

  @Override
  public long epoch() {
    return storage.shard().pipeline().epoch();
  }

  @Override
  public long appliedIndex() {
    return storage.durable().appliedIndex();
  }

  @Override
  public boolean isStopping() {
    return stopper.isRunning();
  }

  @Override
  public boolean isMovingSlots() {
    ShardSlots slots = storage.shard().keyspaces().slots();
    return slots.arriving() != null || slots.leaving() != null;
  }

  @Override
  public boolean isBusy() {
    return storage.durable().snapshotStatus().running()
        || storage.shard().limits().dataStill
        || !storage.members().newcomers().isEmpty();
  }

  @Override
  public List<String> replicas() {
    return storage.members().otherDataMembers().stream()
        .filter(member -> !storage.durable().isIndexing(member))
        .toList();
  }

  @Override
  public List<ShardDescriptor> otherShards() {
    return peers.news().others();
  }

  @Override
  public long transferCount() {
    return storage.durable().handOverCount();
  }

  @Override
  public boolean awaitsWarmUp(String target) {
    return peers.progress().awaitsWarmUp(target);
  }

  @Override
  public void transferLeadership(String target, Runnable onFailure) {
    storage
        .durable()
        .handOver(
            target,
            TRANSFER_TIMEOUT_MS,
            transferred -> {
              if (!transferred) {
                onFailure.run();
              }
            });
  }

  @Override
  public void send(String member, byte[] message) {
    storage.log().messages().send(member, message);
  }

  @Override
  public void broadcast(byte[] message) {
    peers.news().addresses().forEach(address -> storage.log().cluster().send(address, message));
  }
}
