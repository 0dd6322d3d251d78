package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.OpenTransaction;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.SettleTransactionsRequest;
import io.engramdb.node.admin.v1.TransactionList;
import io.engramdb.node.base.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Lists the transactions across shards that wait for a shard, and settles those of a lost one. */
public final class WaitingTransactions {
  /**
   * One shard's part of a transaction.
   *
   * @param commits whether it is known to have committed
   * @param keys some are left out if {@code keyCount} is greater
   */
  public record Part(
      String id,
      String shard,
      boolean commits,
      List<String> waitsFor,
      long waitMs,
      List<Key> keys,
      int keyCount) {
    static Part of(String shard, OpenTransaction open, boolean commits) {
      List<Key> keys =
          open.getKeysList().stream()
              .map(key -> new Key(key.getDatabase(), Bytes.wrap(key.getName().toByteArray())))
              .toList();
      return new Part(
          open.getId(),
          shard,
          commits,
          open.getAwaitedShardsList(),
          open.getWaitMs(),
          keys,
          open.getKeyCount());
    }
  }

  /** A locked key. */
  public record Key(int database, Bytes name) {}

  /**
   * What was found or settled.
   *
   * @param notQueried the ids of the shards without a primary
   * @param names the shards' names by their ids
   */
  public record Result(List<Part> parts, List<String> notQueried, Map<String, String> names) {}

  private final ClusterAccess access;
  private final ObservedCluster cluster;

  public WaitingTransactions(ClusterAccess access) {
    this.access = access;
    cluster = access.observeDataNodes();
  }

  public Result list() {
    return new Result(query(List.of()), shardsWithoutPrimary(), cluster.names());
  }

  /**
   * Commits the transactions that any other shard has applied, and aborts the rest. No client has
   * been told that one of those succeeded, because a reply waits for all participants.
   *
   * @param selectors the destroyed shards: their names or ids, or names of their members
   */
  public Result settle(Collection<String> selectors) {
    Set<String> destroyed = new TreeSet<>();
    selectors.forEach(selector -> destroyed.add(requireSilent(selector)));
    for (String id : shardsWithoutPrimary()) {
      if (!destroyed.contains(id)) {
        throw new AdminException(
            Reason.UNAVAILABLE,
            nameOf(id)
                + " has no primary, and may know an outcome; start it, or name it too if it is"
                + " destroyed");
      }
    }
    List<Part> parts = query(destroyed);
    SettleTransactionsRequest.Builder request =
        SettleTransactionsRequest.newBuilder().addAllShardIds(destroyed);
    parts.stream().filter(Part::commits).map(Part::id).forEach(request::addCommit);
    // The commit proofs go last, so that an interrupted run chooses the same outcomes when
    // repeated.
    for (boolean forgetsProofs : List.of(false, true)) {
      SettleTransactionsRequest round = request.setForgetReceipts(forgetsProofs).build();
      for (ObservedShard shard : shardsWithPrimary()) {
        access.call(shard.requirePrimary(), client -> client.settleTransactions(round));
      }
    }
    return new Result(parts, List.of(), cluster.names());
  }

  private List<Part> query(Collection<String> awaited) {
    List<ObservedShard> shards = shardsWithPrimary();
    List<TransactionList> lists = new ArrayList<>();
    for (ObservedShard shard : shards) {
      access.call(shard.requirePrimary(), client -> lists.add(client.listTransactions(awaited)));
    }
    Set<String> applied = new HashSet<>();
    lists.forEach(list -> applied.addAll(list.getReceiptsList()));
    List<Part> parts = new ArrayList<>();
    for (int i = 0; i < shards.size(); i++) {
      for (OpenTransaction each : lists.get(i).getTransactionsList()) {
        boolean commits = each.getDecided() || applied.contains(each.getId());
        parts.add(Part.of(shards.get(i).id(), each, commits));
      }
    }
    return parts;
  }

  private List<ObservedShard> shardsWithPrimary() {
    return cluster.shards().stream().filter(shard -> shard.primary().isPresent()).toList();
  }

  /** The catalog also has the shards whose addresses the others have forgotten in a restart. */
  private List<String> shardsWithoutPrimary() {
    Set<String> ids = new TreeSet<>(cluster.catalog().getShardsList());
    cluster.shards().forEach(shard -> ids.add(shard.id()));
    cluster.catalog().getRemovedShardsList().forEach(ids::remove);
    shardsWithPrimary().forEach(shard -> ids.remove(shard.id()));
    return List.copyOf(ids);
  }

  /** Returns the shard's id. Even one member without a quorum may hold a decision. */
  private String requireSilent(String selector) {
    if (!cluster.names().containsKey(selector) && shardsWithoutPrimary().contains(selector)) {
      return selector;
    }
    ObservedShard shard = cluster.shard(selector);
    for (ObservedMember member : shard.members()) {
      if (member.up() || member.status() != null) {
        throw new AdminException(
            Reason.FAILED_PRECONDITION,
            "%s is not destroyed: %s is running".formatted(nameOf(shard.id()), member.name()));
      }
    }
    return shard.id();
  }

  private String nameOf(String id) {
    return cluster.names().getOrDefault(id, "shard " + id);
  }
}
