package io.engramdb.node.command;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Changes of members and shards. Call them on the primary's shard thread. Each can be repeated; its
 * future completes on any thread, with whether anything changed.
 */
@NullMarked
public interface MembershipPort {
  CompletableFuture<Boolean> add(String name);

  CompletableFuture<Boolean> remove(String name);

  CompletableFuture<Boolean> replace(String lost, String successor);

  CompletableFuture<Boolean> removeShard(String id);

  /** Returns the configuration lines that identify this shard and its members. On any node. */
  List<String> directives();
}
