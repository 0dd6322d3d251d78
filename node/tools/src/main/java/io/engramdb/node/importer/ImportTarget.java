package io.engramdb.node.importer;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.HoldOutcome;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.commands.InsertionScript;
import io.engramdb.node.feature.Features;
import io.engramdb.node.replication.CommandTarget;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.replication.SourceEntry;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The cluster that is filled: brings each command to the shard that has its keys. One thread sends.
 */
final class ImportTarget implements CommandTarget {
  private static final int SLOTS = 16_384;

  /** Commands that concern every shard, if they run in database 0. */
  private static final Set<String> EVERYWHERE = Set.of("FLUSHALL", "FLUSHDB", "FUNCTION", "SCRIPT");

  /** Commands that are as good one key at a time. */
  private static final Set<String> DIVISIBLE = Set.of("DEL", "UNLINK");

  private final boolean cluster;
  private final List<TargetShard> shards;
  private final TargetShard[] bySlot;
  private final CommandKeys keys = new CommandKeys(Features.installed());

  /** Everything of the source up to there was sent. */
  private volatile long sentOffset;

  private ImportTarget(boolean cluster, List<TargetShard> shards, TargetShard[] bySlot) {
    this.cluster = cluster;
    this.shards = shards;
    this.bySlot = bySlot;
  }

  /** Connects to the primaries. */
  static ImportTarget open(Topology topology, String clientName) throws IOException {
    List<TargetShard> shards = new ArrayList<>();
    for (ServerAddress primary : topology.primaries()) {
      try {
        shards.add(new TargetShard(primary, clientName));
        if (topology.isCluster()) {
          shards.getLast().enableDatabases();
        }
      } catch (IOException e) {
        shards.forEach(TargetShard::close);
        throw new CopyInterruptedException(
            "the target " + primary + " can't be reached: " + e.getMessage(), e);
      }
    }
    TargetShard[] bySlot = new TargetShard[SLOTS];
    Arrays.setAll(bySlot, slot -> shards.get(topology.shardOfSlot(slot)));
    return new ImportTarget(topology.isCluster(), shards, bySlot);
  }

  /** Only for the thread that sends. */
  CommandKeys commandKeys() {
    return keys;
  }

  /** See {@link TargetShard#holdExpiry}. */
  void holdExpiry() throws ImportException {
    for (TargetShard shard : shards) {
      shard.holdExpiry();
    }
  }

  void endHold() throws IOException {
    for (TargetShard shard : shards) {
      shard.endHold(sentOffset);
    }
  }

  /** After {@link #endHold} and {@link #drain}: whether no shard has expired anything. */
  boolean hasKeptExpired() {
    return shards.stream().allMatch(shard -> shard.holdOutcome() == HoldOutcome.INTACT);
  }

  /** From here on commands go ahead of their replies. */
  void begin() {
    Features.installed().all().forEach(each -> each.replicatedErrors().forEach(this::ignore));
    shards.forEach(TargetShard::begin);
  }

  /** From now on, this error does not end the import. */
  void ignore(CommandError error) {
    shards.forEach(shard -> shard.ignore(error));
  }

  private TargetShard shardOf(int database, byte[] key) {
    return bySlot[CommandKeys.slotOf(database, key)];
  }

  @Override
  public void sendOfKey(byte[] key, boolean mayLeaveOut, int database, long offset, byte[]... words)
      throws IOException {
    if (mayLeaveOut) {
      shardOf(database, key).sendOrLeaveOut(database, offset, words);
    } else {
      shardOf(database, key).send(database, offset, words);
    }
  }

  /** Keeps idle connections open, and notices lost ones. */
  void ping() throws IOException {
    sendEverywhere(0, 0, SourceLink.ascii("PING"));
  }

  void delete(int database, byte[] key) throws IOException {
    sendOfKey(key, false, database, 0, SourceLink.ascii("UNLINK"), key);
  }

  @Override
  public void sendPart(byte[] key, int database, long offset, byte[]... words) throws IOException {
    shardOf(database, key).sendPart(key, database, offset, words);
  }

  /** A command for every shard. */
  @Override
  public void sendEverywhere(int database, long offset, byte[]... words) throws IOException {
    for (TargetShard shard : shards) {
      shard.send(database, offset, words);
    }
  }

  /** One command of the source, to whom it concerns. */
  @Override
  public void send(int database, long offset, byte[]... words) throws IOException {
    for (byte[][] each : SourceEntry.asClient(words)) {
      sendAsClient(database, offset, each);
    }
  }

  private void sendAsClient(int database, long offset, byte[]... words) throws IOException {
    String name = SourceLink.name(words);
    if (database == 0 && EVERYWHERE.contains(name)) {
      sendEverywhere(database, offset, words);
      return;
    }
    if (cluster && database == 0 && words.length > 2 && DIVISIBLE.contains(name)) {
      for (int i = 1; i < words.length; i++) {
        shardOf(database, words[i]).send(database, offset, words[0], words[i]);
      }
      return;
    }
    shardAt(slotOf(database, words)).send(database, offset, words);
  }

  /**
   * A transaction of the source. In a cluster it becomes one for each row of commands of one slot:
   * nothing holds across slots there, and what the source did in one step may concern several.
   */
  @Override
  public void sendTransaction(List<StreamPlayer.Command> replicated, long offset)
      throws IOException {
    List<StreamPlayer.Command> commands = new ArrayList<>(replicated.size());
    for (StreamPlayer.Command each : replicated) {
      for (byte[][] words : SourceEntry.asClient(each.words())) {
        commands.add(new StreamPlayer.Command(each.database(), words));
      }
    }
    if (!cluster) {
      sendRow(commands, -1, offset);
      return;
    }
    List<StreamPlayer.Command> row = new ArrayList<>();
    int slot = -1;
    for (StreamPlayer.Command each : commands) {
      String name = SourceLink.name(each.words());
      if (each.database() == 0 && (EVERYWHERE.contains(name) || DIVISIBLE.contains(name))) {
        sendRow(row, slot, offset);
        slot = -1;
        sendAsClient(each.database(), offset, each.words());
        continue;
      }
      int own = slotOf(each.database(), each.words());
      if (own >= 0 && slot >= 0 && own != slot) {
        sendRow(row, slot, offset);
        slot = -1;
      }
      row.add(each);
      slot = Math.max(slot, own);
    }
    sendRow(row, slot, offset);
  }

  private void sendRow(List<StreamPlayer.Command> row, int slot, long offset) throws IOException {
    TargetShard shard = shardAt(slot);
    if (row.size() == 1) {
      shard.send(row.getFirst().database(), offset, row.getFirst().words());
    } else if (!row.isEmpty()) {
      shard.sendTransaction(row, offset);
    }
    row.clear();
  }

  /** The one slot that a command concerns; -1: none. */
  private int slotOf(int database, byte[][] words) throws ImportException {
    int slot = database == 0 ? -1 : DatabaseSlots.of(database);
    for (int other : slotsOf(database, words)) {
      if (cluster && slot >= 0 && other != slot) {
        throw new ImportException(
            "the source ran "
                + StreamPlayer.Command.show(words)
                + " with keys of several slots, which a target in cluster mode does not take");
      }
      slot = other;
    }
    return slot;
  }

  private List<Integer> slotsOf(int database, byte[][] words) {
    if (InsertionScript.isCall(words)) {
      return List.of(CommandKeys.slotOf(database, InsertionScript.keyOf(words)));
    }
    // A channel of a slot is where its subscribers are.
    boolean channel = words.length > 1 && SourceLink.name(words).equals("SPUBLISH");
    return channel ? List.of(CommandKeys.slotOf(words[1])) : keys.slotsOf(database, words);
  }

  private TargetShard shardAt(int slot) {
    return slot < 0 ? shards.getFirst() : bySlot[slot];
  }

  @Override
  public void sent(long offset, long selected) {
    sentOffset = offset;
  }

  @Override
  public long sentOffset() {
    return sentOffset;
  }

  /** The source's offset up to which everything is in the target, acknowledged. */
  long appliedOffset() {
    long offset = sentOffset;
    for (TargetShard shard : shards) {
      offset = shard.answered(offset);
    }
    return offset;
  }

  void flush() throws IOException {
    for (TargetShard shard : shards) {
      shard.flush();
    }
  }

  /** Waits until everything is answered. */
  void drain() throws IOException {
    flush();
    for (TargetShard shard : shards) {
      shard.drain();
    }
  }

  /** Changes of times to live that found no key or field. */
  long missedTimes() {
    return shards.stream().mapToLong(TargetShard::missedTimes).sum();
  }

  /** See {@link TargetShard#lacksData}. */
  boolean lacksData() {
    return shards.stream().anyMatch(TargetShard::lacksData);
  }

  /** Pending entries of streams that could not be made, because the entry is gone. */
  long leftOut() {
    return shards.stream().mapToLong(TargetShard::leftOut).sum();
  }

  boolean wasInterrupted() {
    return shards.stream().anyMatch(TargetShard::wasInterrupted);
  }

  void drainAndClose() {
    for (TargetShard shard : shards) {
      try (shard) {
        shard.drain();
      } catch (IOException e) {
        // A successful attempt has drained before, and a failed one has its reason already.
      }
    }
  }
}
