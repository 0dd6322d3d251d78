package io.engramdb.node.transaction;

import io.engramdb.node.admin.v1.AwaitedShard;
import io.engramdb.node.admin.v1.OpenTransaction;
import io.engramdb.node.admin.v1.TransactionList;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.TwoPhaseCommit;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Decision;
import io.engramdb.node.transaction.v1.Key;
import io.engramdb.node.transaction.v1.Prepare;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Describes a shard's prepares and decisions for operators. */
final class OpenTransactions {
  /** Younger ones are ordinary traffic. */
  private static final long NOTABLE_MS = 1_000;

  /** Keeps a list below gRPC's limit for a message. */
  private static final int MAX_KEY_BYTES = 1 << 20;

  private static final int KEY_OVERHEAD_BYTES = 8;

  private record Open(
      AttemptId id, boolean decided, Collection<String> awaited, long waitMs, List<Key> keys) {}

  private final TransactionHost host;
  private final TransactionRecords records;
  private final TwoPhaseCommit twoPhaseCommit;

  OpenTransactions(TransactionHost host, TwoPhaseCommit twoPhaseCommit) {
    this.host = host;
    this.twoPhaseCommit = twoPhaseCommit;
    records = host.records();
  }

  private List<Open> oldestFirst() {
    List<Open> all = new ArrayList<>();
    for (Prepare each : records.prepares().values()) {
      List<String> coordinator = List.of(each.getId().getShard());
      all.add(
          new Open(each.getId(), false, coordinator, since(each.getTimeMs()), each.getKeysList()));
    }
    for (Decision each : records.decisions().values()) {
      Collection<String> awaited = twoPhaseCommit.awaitedBy(each);
      all.add(new Open(each.getId(), true, awaited, since(each.getTimeMs()), List.of()));
    }
    all.sort(Comparator.comparingLong(Open::waitMs).reversed());
    return all;
  }

  private long since(long timeMs) {
    return Math.max(0, host.shard().time().currentMs() - timeMs);
  }

  long oldestPrepareMs() {
    return records.prepares().values().stream()
        .mapToLong(each -> since(each.getTimeMs()))
        .max()
        .orElse(0);
  }

  List<AwaitedShard> awaitedShards() {
    Map<String, AwaitedShard.Builder> shards = new TreeMap<>();
    for (Open each : oldestFirst()) {
      for (String id : each.waitMs < NOTABLE_MS ? List.<String>of() : each.awaited) {
        AwaitedShard.Builder shard =
            shards.computeIfAbsent(
                id, _ -> AwaitedShard.newBuilder().setShardId(id).setLongestWaitMs(each.waitMs));
        if (each.decided) {
          shard.setDecisions(shard.getDecisions() + 1);
        } else {
          shard.setPrepares(shard.getPrepares() + 1);
        }
      }
    }
    return shards.values().stream().map(AwaitedShard.Builder::build).toList();
  }

  /** Those that wait for the given shards, or else all that have waited for long. */
  TransactionList list(List<String> shards) {
    TransactionList.Builder list = TransactionList.newBuilder();
    long keyBytes = 0;
    for (Open each : oldestFirst()) {
      if (shards.isEmpty()
          ? each.waitMs < NOTABLE_MS
          : Collections.disjoint(shards, each.awaited)) {
        continue;
      }
      OpenTransaction.Builder row =
          list.addTransactionsBuilder()
              .setId(Protos.nameOf(each.id))
              .setDecided(each.decided)
              .addAllAwaitedShards(each.awaited)
              .setWaitMs(each.waitMs)
              .setKeyCount(each.keys.size());
      for (Key key : each.keys) {
        int bytes = KEY_OVERHEAD_BYTES + key.getName().size();
        if (keyBytes + bytes <= MAX_KEY_BYTES) {
          keyBytes += bytes;
          row.addKeysBuilder().setDatabase(key.getDatabase()).setName(key.getName());
        }
      }
    }
    coordinatedBy(shards, records.commitProofs())
        .forEach(id -> list.addReceipts(Protos.nameOf(id)));
    return list.build();
  }

  static List<AttemptId> coordinatedBy(List<String> shards, Collection<AttemptId> ids) {
    return ids.stream().filter(id -> shards.contains(id.getShard())).toList();
  }
}
