package io.engramdb.node.region.membership;

import io.engramdb.node.base.Failures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.peer.CallType;
import io.engramdb.node.peer.Peer;
import io.engramdb.node.region.membership.v1.ClusterReport;
import io.engramdb.node.region.membership.v1.JobResult;
import io.engramdb.node.region.membership.v1.PrimaryReply;
import io.engramdb.node.region.membership.v1.PrimaryRequest;
import io.engramdb.node.region.membership.v1.ShardReport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends requests to the primaries of this cluster, so that any node can answer for all of it. Shard
 * thread only.
 */
final class Primaries {
  private static final CallType<PrimaryRequest, PrimaryReply> CALL =
      new CallType<>("regions.primary", PrimaryRequest.parser(), PrimaryReply.parser());
  private static final long TIMEOUT_MS = 3000;

  private final ServerFeature.Host host;
  private final Function<PrimaryRequest, CompletableFuture<PrimaryReply>> handler;

  Primaries(
      ServerFeature.Host host, Function<PrimaryRequest, CompletableFuture<PrimaryReply>> handler) {
    this.host = host;
    this.handler = handler;
    host.memberMessages().serve(CALL, request -> answerHere(request.body()));
    host.clusterMessages().serve(CALL, request -> answerHere(request.body()));
  }

  /** Collects the reports of the shards that have slots. */
  CompletableFuture<ClusterReport> reports() {
    List<CompletableFuture<PrimaryReply>> calls = askAll(PrimaryRequest.getDefaultInstance());
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> covering(calls.stream().map(call -> call.join().getReport()).toList()));
  }

  /** Sends a request to each shard that has slots. */
  List<CompletableFuture<PrimaryReply>> askAll(PrimaryRequest request) {
    return host.slotOwners().entrySet().stream()
        .filter(owner -> !owner.getValue().isEmpty())
        .map(owner -> call(owner.getKey(), request))
        .toList();
  }

  private static ClusterReport covering(List<ShardReport> reports) {
    List<SlotSet> parts =
        reports.stream().map(report -> SlotSet.parseOrNone(report.getSlots())).toList();
    if (parts.stream().mapToInt(SlotSet::size).sum() != SlotSet.COUNT
        || !parts.stream().reduce(SlotSet.NONE, SlotSet::plus).equals(SlotSet.ALL)) {
      throw Membership.tryAgain("some slots are moving or have no shard");
    }
    return ClusterReport.newBuilder().addAllShards(reports).build();
  }

  /** Sends a job's request to the owner of the first of its slots. */
  CompletableFuture<JobResult> job(SlotSet slots, PrimaryRequest.Builder request) {
    int first = slots.ranges().getFirst().first();
    for (Map.Entry<String, SlotSet> owner : host.slotOwners().entrySet()) {
      if (owner.getValue().contains(first)) {
        return call(owner.getKey(), request.setSlots(slots.toString()).build())
            .thenApply(PrimaryReply::getResult);
      }
    }
    return CompletableFuture.failedFuture(Membership.tryAgain("slot " + first + " has no shard"));
  }

  private CompletableFuture<PrimaryReply> call(String shard, PrimaryRequest request) {
    Peer primary = host.primaryOf(shard);
    if (primary == null && !shard.equals(host.shardId())) {
      return CompletableFuture.failedFuture(Membership.tryAgain("a shard has no primary"));
    }
    CompletableFuture<PrimaryReply> answer =
        primary == null
            ? answerHere(request)
            : primary.router().call(primary.address(), CALL, request, TIMEOUT_MS);
    return answer.thenApply(
        reply -> {
          if (!reply.getErrorCode().isEmpty()) {
            throw new CommandError(reply.getErrorCode(), reply.getError());
          }
          return reply;
        });
  }

  private CompletableFuture<PrimaryReply> answerHere(PrimaryRequest request) {
    // In a task of its own, because the caller may be a command.
    return CompletableFuture.completedFuture(request)
        .thenComposeAsync(handler, host.scheduler()::execute)
        .exceptionally(
            failure -> {
              CommandError error = errorOf(failure);
              return PrimaryReply.newBuilder()
                  .setErrorCode(error.code())
                  .setError(String.valueOf(error.getMessage()))
                  .build();
            });
  }

  /** The reply for a failure of one of this class's futures. */
  static CommandError errorOf(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return cause instanceof CommandError error
        ? error
        : Membership.tryAgain("a shard has not answered: " + cause);
  }
}
