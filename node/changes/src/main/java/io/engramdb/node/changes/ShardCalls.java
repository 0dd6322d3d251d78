package io.engramdb.node.changes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardReply.Status;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.changes.v1.ShardRequest.Kind;
import io.engramdb.node.changes.v1.ShardRequest.Source;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.extension.Peers;
import io.engramdb.node.extension.PrimaryCall;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.peer.Peer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends a request to a node that can answer it: this one, the shard's primary, its other members,
 * and then the archive. Shard thread only.
 */
final class ShardCalls {
  /** Larger messages would delay the lane's other traffic. A single batch may still exceed it. */
  private static final int MESSAGE_BYTES = 512 << 10;

  private static final long TIMEOUT_MS = 15_000;

  private final ServerFeature.Host host;
  private final ShardService local;
  private final Peers peers;
  private final PrimaryCall<ShardRequest, ShardReply> remote;

  /** Blocked readers at the same position share one call. */
  private final Map<String, CompletableFuture<ShardReply>> waits = new HashMap<>();

  /** Also lets other nodes call the local service. */
  ShardCalls(ServerFeature.Host host, ShardService local) {
    this.host = host;
    this.local = local;
    peers = host.peers();
    remote = peers.serve(local.call(), local::handle);
  }

  Map<String, SlotSet> owners() {
    return peers.slotOwners();
  }

  boolean isRemoved(String shard) {
    CatalogPort catalog = host.shard().catalog();
    return peers.route(shard) == null
        && catalog != null
        && catalog.state().removedShards().contains(shard);
  }

  /** Completes when the part's shard has committed an index, or may have. */
  CompletableFuture<ShardReply> await(Part part, long index) {
    String key = part.shard() + "/" + index;
    CompletableFuture<ShardReply> shared = waits.get(key);
    if (shared != null) {
      return shared;
    }
    Part at = Part.awaiting(part.shard(), index, new Move(SlotSet.NONE, "", ""));
    CompletableFuture<ShardReply> started = call(at, ShardRequest.newBuilder().setKind(Kind.WAIT));
    waits.put(key, started);
    Futures.whenDone(started, (_, _) -> waits.remove(key));
    return started;
  }

  /** Never fails: the reply has a status. */
  CompletableFuture<ShardReply> call(Part part, ShardRequest.Builder builder) {
    ShardRequest request = builder.setPart(part.toData()).build();
    String shard = part.shard();
    if (isRemoved(shard)) {
      return part.export() == null
          ? local.handle(request.toBuilder().setSource(Source.ARCHIVE).build())
          : completedFuture(Archives.notArchived().toReply());
    }
    if (shard.equals(peers.shardId())) {
      return local
          .handle(request)
          .thenCompose(
              reply ->
                  switch (reply.getStatus()) {
                    case MISSING -> askOthers(shard, request, null, others(shard, null));
                    case RETRY ->
                        host.shard().state().elected()
                            ? completedFuture(reply)
                            : askPrimary(shard, request);
                    default -> completedFuture(reply);
                  });
    }
    if (peers.route(shard) == null) {
      Status status = mayExist(part) ? Status.NO_PRIMARY : Status.UNKNOWN_SHARD;
      return completedFuture(new Refusal(status, "this node does not know it").toReply());
    }
    return askPrimary(shard, request);
  }

  private boolean mayExist(Part part) {
    CatalogPort catalog = host.shard().catalog();
    ClusterView view = peers.view();
    return view != null
        && (part.incarnation() == null
            || view.assignedSlots() < SlotSet.COUNT
            || (catalog != null && catalog.state().shards().contains(part.shard())));
  }

  private CompletableFuture<ShardReply> askPrimary(String shard, ShardRequest request) {
    Peer primary = peers.primaryOf(shard);
    if (primary == null) {
      return completedFuture(new Refusal(Status.NO_PRIMARY, "it has no primary").toReply());
    }
    return send(shard, primary, request)
        .thenCompose(
            reply ->
                reply.getStatus() == Status.MISSING
                    ? askOthers(shard, request, primary, others(shard, primary))
                    : completedFuture(reply));
  }

  /**
   * Looks elsewhere for what the first node lacks.
   *
   * @param first that node; null for this one
   */
  private CompletableFuture<ShardReply> askOthers(
      String shard, ShardRequest request, @Nullable Peer first, List<Peer> others) {
    List<Supplier<CompletableFuture<ShardReply>>> attempts = new ArrayList<>();
    others.forEach(peer -> attempts.add(() -> send(shard, peer, request)));
    if (!request.getPart().hasExport()) {
      ShardRequest archived = request.toBuilder().setSource(Source.ARCHIVE).build();
      attempts.add(() -> send(shard, first, archived));
    }
    if (!request.getPart().hasExport() && request.getKind() == Kind.READ) {
      ShardRequest rest = request.toBuilder().setSource(Source.REST_OF_LOG).build();
      attempts.add(() -> send(shard, first, rest));
    }
    ShardReply missing = new Refusal(Status.MISSING, "no member has them").toReply();
    return firstAnswer(attempts.iterator(), missing);
  }

  /** A place that could not be asked may still have the records, so its failure prevails. */
  private static CompletableFuture<ShardReply> firstAnswer(
      Iterator<Supplier<CompletableFuture<ShardReply>>> attempts, ShardReply failure) {
    if (!attempts.hasNext()) {
      return completedFuture(failure);
    }
    return attempts
        .next()
        .get()
        .thenCompose(
            reply ->
                switch (reply.getStatus()) {
                  case MISSING, RETRY ->
                      firstAnswer(attempts, failure.getStatus() == Status.RETRY ? failure : reply);
                  default -> completedFuture(reply);
                });
  }

  private CompletableFuture<ShardReply> send(
      String shard, @Nullable Peer peer, ShardRequest request) {
    if (peer == null) {
      return local.handle(request);
    }
    // This node drops a message above a third of its free memory.
    ShardRequest limited =
        request.toBuilder()
            .setMaxBytes(Math.min(request.getMaxBytes(), MESSAGE_BYTES))
            .setMaxTransferBytes(Math.max(0, host.shard().memory().budget().workingBytes() / 4))
            .build();
    return remote
        .callNode(shard, peer, limited, TIMEOUT_MS)
        .exceptionally(failure -> Refusal.of(failure).toReply());
  }

  /** The shard's data nodes that seem to run, apart from this one and another. */
  private List<Peer> others(String shard, @Nullable Peer asked) {
    return peers.onlineNodes(shard).stream().filter(peer -> !peer.equals(asked)).toList();
  }
}
