package io.engramdb.node.sim;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.EffectSlots;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.feed.CommittedLog;
import io.engramdb.node.feed.ReplicaFeed;
import io.engramdb.node.feed.SlotFilter;
import io.engramdb.snapshot.store.SnapshotManifest;
import java.io.IOException;
import java.nio.channels.SeekableByteChannel;
import java.util.Optional;

/** Connects a real {@link ReplicaFeed} to a simulated source and an importer's connection. */
record SimFeed(SimNode node, ClientState client) implements ReplicaFeed.Member, ReplicaFeed.Peer {

  @Override
  public CommandTable commands() {
    return node.durable().shard().commandTable();
  }

  void start(EffectSlots.Finder slotFinder) {
    SlotSet slots = client.replica.slotFilter;
    SlotFilter filter =
        new SlotFilter(
            node.durable().exportSlots(slots),
            slotFinder,
            KeyedState.allOf(node.durable().shard().keyspaces()));
    var request = new ReplicaFeed.Request(true, true, false, false, true, true, filter);
    ReplicaFeed feed = new ReplicaFeed(this, this, request, "0".repeat(40), node.workers());
    node.workers().start("feed", () -> run(feed));
  }

  private void run(ReplicaFeed feed) {
    try {
      feed.run();
    } catch (IOException | InterruptedException ended) {
      Optional.ofNullable(node.connectionOf(client)).ifPresent(SimConnection::close);
    }
  }

  private SimConnection connection() throws IOException {
    return Optional.ofNullable(node.connectionOf(client))
        .orElseThrow(() -> new IOException("closed"));
  }

  @Override
  public void send(byte[] bytes) throws IOException {
    connection().write(bytes, 0, bytes.length);
    connection().flush();
  }

  @Override
  public boolean hasAcknowledged() throws IOException {
    connection();
    return client.replica.acknowledgedMs > 0;
  }

  @Override
  public void sent(long index) {}

  @Override
  public CommittedLog log() {
    return CommittedLog.of(node.durable().log());
  }

  @Override
  public long pingMs() {
    return 10_000;
  }

  @Override
  public ModuleTypes moduleTypes() {
    return node.shard().keyspaces().modules().types();
  }

  @Override
  public void reserve(long bytes) {}

  @Override
  public long appliedIndex() {
    throw fullSnapshot();
  }

  @Override
  public SnapshotStatus snapshots() {
    throw fullSnapshot();
  }

  @Override
  public String startSnapshot() {
    throw fullSnapshot();
  }

  @Override
  public SnapshotManifest newest() {
    throw fullSnapshot();
  }

  @Override
  public SeekableByteChannel open(SnapshotManifest snapshot) {
    throw fullSnapshot();
  }

  @Override
  public void reserveToConvert(SnapshotManifest snapshot) {
    throw fullSnapshot();
  }

  private static AssertionError fullSnapshot() {
    return new AssertionError("a slot move must not use a full snapshot");
  }
}
