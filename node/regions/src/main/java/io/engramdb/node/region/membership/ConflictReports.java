package io.engramdb.node.region.membership;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.conflict.Conflict;
import io.engramdb.node.region.conflict.ConflictLog;
import io.engramdb.node.region.conflict.Write;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.membership.v1.ConflictData;
import io.engramdb.node.region.membership.v1.ConflictReport;
import io.engramdb.node.region.membership.v1.PrimaryReply;
import io.engramdb.node.region.membership.v1.PrimaryRequest;
import io.engramdb.node.region.membership.v1.WriteData;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Answers {@code REGIONS CONFLICTS} from the primaries that can be reached. Shard thread only. */
record ConflictReports(LocalShard local, Primaries primaries) {
  private static final Comparator<ConflictData> NEWEST_FIRST =
      Comparator.<ConflictData>comparingLong(
              each -> Math.max(each.getLost().getMs(), each.getWinner().getMs()))
          .reversed();

  /** This primary's part. */
  ConflictReport ofShard(int limit) {
    local.requirePrimary();
    ConflictLog log = local.journal().conflicts();
    List<ConflictData> all = log.recent().stream().map(ConflictReports::describe).toList();
    return newest(all, limit)
        .setLostWrites(log.total())
        .setSlots(local.ownedSlots().toString())
        .build();
  }

  CompletableFuture<ConflictReport> ofCluster(int limit) {
    List<CompletableFuture<PrimaryReply>> calls =
        primaries.askAll(PrimaryRequest.newBuilder().setConflictLimit(limit).build());
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .handleAsync((_, _) -> merge(calls, limit), local.host().scheduler()::execute);
  }

  private ConflictReport merge(List<CompletableFuture<PrimaryReply>> calls, int limit) {
    List<ConflictData> all = new ArrayList<>();
    SlotSet covered = SlotSet.NONE;
    long lostWrites = 0;
    String problem = "some slots are moving or have no shard";
    for (CompletableFuture<PrimaryReply> call : calls) {
      if (call.isCompletedExceptionally()) {
        problem = String.valueOf(Primaries.errorOf(call.exceptionNow()).getMessage());
      } else if (!call.resultNow().hasConflicts()) {
        problem = "a primary runs a release that does not record conflicts";
      } else {
        ConflictReport part = call.resultNow().getConflicts();
        all.addAll(part.getConflictsList());
        covered = covered.plus(SlotSet.parseOrNone(part.getSlots()));
        lostWrites += part.getLostWrites();
      }
    }
    RegionGroup group = local.group();
    return newest(all, limit)
        .setLostWrites(lostWrites)
        .setSlots(covered.toString())
        .setProblem(covered.equals(SlotSet.ALL) ? "" : problem)
        .setGroup(group == null ? "" : group.withoutPasswords().encode())
        .build();
  }

  private static ConflictReport.Builder newest(List<ConflictData> all, int limit) {
    return ConflictReport.newBuilder()
        .addAllConflicts(all.stream().sorted(NEWEST_FIRST).limit(limit).toList());
  }

  private static ConflictData describe(Conflict conflict) {
    return ConflictData.newBuilder()
        .setDatabase(conflict.database())
        .setKeyPrefix(ByteString.copyFrom(conflict.keyPrefix().array()))
        .setKeyLength(conflict.keyLength())
        .setLost(describe(conflict.lost()))
        .setWinner(describe(conflict.winner()))
        .setWrites(conflict.writes())
        .build();
  }

  private static WriteData describe(Write write) {
    return WriteData.newBuilder()
        .setRegion(write.stamp().region())
        .setMs(write.stamp().ms())
        .setCommand(write.command())
        .build();
  }
}
