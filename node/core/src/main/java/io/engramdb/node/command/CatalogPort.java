package io.engramdb.node.command;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The catalog of cluster-wide users and parameters, as commands see it. Shard thread only. */
@NullMarked
public interface CatalogPort {
  /** The reply to one change. */
  @FunctionalInterface
  interface Reply {
    void writeTo(ReplyWriter writer);
  }

  /** Whether changes go to the catalog. Otherwise they stay on this shard or node. */
  boolean handlesChanges();

  /**
   * Whether the command must wait because the catalog is about to become active, or because it is a
   * transaction whose edits would miss the version that is in flight.
   */
  boolean delays(CommandSpec spec, ClientState client);

  /** Whether this is a new shard that must copy the catalog before it imports slots. */
  boolean awaitsFirstCopy();

  /** Whether this shard is about to follow the home shard to a higher feature version. */
  boolean awaitsFeatureVersion();

  /**
   * Applies the changes of one command or transaction together.
   *
   * @param done receives one reply for each change, in a later task and within a bounded time
   */
  void submit(ClientState client, List<CatalogChange> changes, Consumer<List<Reply>> done);

  /** The fields of {@code INFO catalog}. */
  Map<String, Object> info();

  CatalogState state();

  /** Whether this shard is the whole cluster, so that it may log entries of features itself. */
  boolean isOnlyShard();

  /** Whether a transaction logs its edits of entries itself, so that they take effect in order. */
  boolean editsInTransactions();

  /** Names the shards that a change misses if the catalog does not handle it. */
  List<String> otherShards();

  /** Removes a shard without slots. On the home primary; see {@link MembershipPort}. */
  CompletableFuture<Boolean> removeShard(String id);

  /** Stores the description of a running operation; empty for none. On the home primary. */
  CompletableFuture<Boolean> recordOperation(String description);
}
