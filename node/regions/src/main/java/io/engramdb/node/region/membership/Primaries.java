package io.engramdb.node.region.membership;

import io.engramdb.node.base.Failures;
import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.extension.PrimaryCall;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.peer.CallType;
import io.engramdb.node.region.membership.v1.ClusterReport;
import io.engramdb.node.region.membership.v1.JobResult;
import io.engramdb.node.region.membership.v1.PrimaryReply;
import io.engramdb.node.region.membership.v1.PrimaryRequest;
import io.engramdb.node.region.membership.v1.ShardReport;
import java.util.List;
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
  private final PrimaryCall<PrimaryRequest, PrimaryReply> primary;

  Primaries(
      ServerFeature.Host host, Function<PrimaryRequest, CompletableFuture<PrimaryReply>> handler) {
    this.host = host;
    primary = host.peers().serve(CALL, request -> answer(request, handler));
  }

  /** Collects the reports of the shards that have slots. */
  CompletableFuture<ClusterReport> reports() {
    List<CompletableFuture<PrimaryReply>> calls = askAll(PrimaryRequest.getDefaultInstance());
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> covering(calls.stream().map(call -> call.join().getReport()).toList()));
  }

  /** Sends a request to each shard that has slots. */
  List<CompletableFuture<PrimaryReply>> askAll(PrimaryRequest request) {
    return host.peers().slotOwners().entrySet().stream()
        .filter(owner -> !owner.getValue().isEmpty())
        .map(owner -> checked(primary.call(owner.getKey(), request, TIMEOUT_MS)))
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
    return checked(primary.callOwner(first, request.setSlots(slots.toString()).build(), TIMEOUT_MS))
        .thenApply(PrimaryReply::getResult);
  }

  private static CompletableFuture<PrimaryReply> checked(CompletableFuture<PrimaryReply> answer) {
    return answer.thenApply(
        reply -> {
          if (!reply.getErrorCode().isEmpty()) {
            throw new CommandError(reply.getErrorCode(), reply.getError());
          }
          return reply;
        });
  }

  /** An error travels in the reply, so that it keeps its code. */
  private static CompletableFuture<PrimaryReply> answer(
      PrimaryRequest request, Function<PrimaryRequest, CompletableFuture<PrimaryReply>> handler) {
    return CompletableFuture.completedFuture(request)
        .thenCompose(handler)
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
    Futures.haltIfViolation(failure);
    Throwable cause = Failures.unwrap(failure);
    return cause instanceof CommandError error
        ? error
        : Membership.tryAgain("a shard has not answered: " + cause.getMessage());
  }
}
