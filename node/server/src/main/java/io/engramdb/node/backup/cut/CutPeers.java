package io.engramdb.node.backup.cut;

import io.engramdb.node.backup.v1.CutReply;
import io.engramdb.node.backup.v1.CutRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Those whom a node calls during a round. Results complete on the shard thread. */
public interface CutPeers {
  String ownShard();

  /** The ids of all shards, sorted. */
  List<String> shards();

  /** The members of this shard that can take a snapshot, best first. This node is the last. */
  List<String> members();

  /** Reaches {@link CutPrimary#handle}. */
  CompletableFuture<CutReply> callPrimary(String shard, CutRequest request, long timeoutMs);

  /** Reaches {@link CutMember#handle}. */
  CompletableFuture<CutReply> callMember(String member, CutRequest request, long timeoutMs);
}
