package io.engramdb.node.importer;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.commands.CommandKeys;
import io.engramdb.node.replication.ServerAddress;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** The primaries of the source or the target at one moment. Shards are numbered from 0. */
final class Topology {
  /** A primary and its slots. */
  record Shard(ServerAddress address, SlotSet slots) {}

  /** How the keys are distributed. */
  enum Mode {
    PRIMARY,
    REPLICA,
    CLUSTER,
    /** A cluster in which each database other than 0 has one slot. */
    ENGRAM_CLUSTER
  }

  private final Mode mode;
  private final List<Shard> shards;
  private final int[] shardOfSlot = new int[SlotSet.COUNT];

  Topology(Mode mode, List<Shard> shards) {
    this.mode = mode;
    this.shards = List.copyOf(shards);
    for (int shard = 0; shard < shards.size(); shard++) {
      for (SlotSet.Range range : shards.get(shard).slots().ranges()) {
        Arrays.fill(shardOfSlot, range.first(), range.last() + 1, shard);
      }
    }
  }

  boolean isCluster() {
    return mode == Mode.CLUSTER || mode == Mode.ENGRAM_CLUSTER;
  }

  boolean isReplica() {
    return mode == Mode.REPLICA;
  }

  boolean isEngram() {
    return mode == Mode.ENGRAM_CLUSTER;
  }

  /** The same shards after failovers. */
  Topology withPrimaries(List<ServerAddress> primaries) {
    return new Topology(
        mode,
        IntStream.range(0, size())
            .mapToObj(shard -> new Shard(primaries.get(shard), shards.get(shard).slots()))
            .toList());
  }

  int size() {
    return shards.size();
  }

  List<ServerAddress> primaries() {
    return shards.stream().map(Shard::address).toList();
  }

  ServerAddress primary(int shard) {
    return shards.get(shard).address();
  }

  int shardOfSlot(int slot) {
    return shardOfSlot[slot];
  }

  int shardOf(int database, byte[] key) {
    return shardOfSlot[CommandKeys.slotOf(isEngram() ? database : 0, key)];
  }

  boolean holdsDatabase(int shard, int database) {
    return !isEngram() || database == 0 || shardOf(database, new byte[0]) == shard;
  }

  boolean hasSlotsOf(Topology other) {
    return Arrays.equals(shardOfSlot, other.shardOfSlot);
  }

  boolean hasPrimariesOf(Topology other) {
    return mode == other.mode && primaries().equals(other.primaries());
  }
}
