package io.engramdb.node.transaction.common;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The cluster, as one node's transactions see it. */
public interface Shards {
  String ownId();

  /** The slots of each shard, as far as this node knows. */
  Map<String, SlotSet> owners();

  /** Whether this node is the primary that serves the slot. */
  boolean serves(int slot);

  /** Whether a scale-in has removed the shard, which then had no prepare and no decision. */
  boolean isRemoved(String shard);

  /** Whether the shards can authenticate each other's calls. */
  boolean mayCall();

  /** An index of this shard's log that includes everything committed before the present epoch. */
  long appliedIndex();

  /** Sends a request once to another shard's primary. The result completes on the shard thread. */
  CompletableFuture<Reply> call(String shard, Request request, long timeoutMs);
}
