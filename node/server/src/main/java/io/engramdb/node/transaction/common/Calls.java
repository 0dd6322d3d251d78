package io.engramdb.node.transaction.common;

import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import java.util.concurrent.CompletableFuture;

/** Reaches the primary of any shard, this node included. */
@FunctionalInterface
public interface Calls {
  /** Never fails: a call without an answer has the status UNKNOWN. */
  CompletableFuture<Reply> call(String shard, Request request, long timeoutMs);
}
