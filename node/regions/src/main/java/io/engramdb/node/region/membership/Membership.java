package io.engramdb.node.region.membership;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.link.Links;
import io.engramdb.node.region.membership.v1.PrimaryReply;
import io.engramdb.node.region.membership.v1.PrimaryRequest;
import java.util.concurrent.CompletableFuture;

/** Assembles one node's part in joining, removal and verification. Shard thread only. */
public final class Membership {
  private final Primaries primaries;
  private final ShardReporter reporter;
  private final ExportJobs jobs;
  private final ConflictReports conflicts;

  public Membership(ServerFeature.Host host, Links links) {
    LocalShard shard = new LocalShard(host);
    primaries = new Primaries(host, this::answer);
    RegionCopy copy = new RegionCopy(shard, primaries);
    Relays relays = new Relays(shard, links);
    reporter = new ShardReporter(shard, links, () -> copy.problem() + relays.problem());
    jobs = new ExportJobs(shard);
    conflicts = new ConflictReports(shard, primaries);
    links.addMetrics(
        sink ->
            sink.counter(
                "conflicts",
                "Writes that a concurrent one of another region has replaced or voided",
                shard.journal().conflicts().total()));
    RegionGroup.listen(
        host.shard().keyspaces().catalog(),
        group -> {
          shard.groupIs(group);
          copy.groupChanged();
          relays.groupChanged();
        });
    host.onStop(copy::close);
    host.onStop(jobs::close);
  }

  /** Must follow the commands of {@link GroupFeature}. */
  public CommandFamily commands() {
    return new ReportCommands(primaries, conflicts);
  }

  private CompletableFuture<PrimaryReply> answer(PrimaryRequest request) {
    if (request.hasJob()) {
      return jobs.serve(request)
          .thenApply(result -> PrimaryReply.newBuilder().setResult(result).build());
    }
    if (request.hasConflictLimit()) {
      return CompletableFuture.completedFuture(
          PrimaryReply.newBuilder()
              .setConflicts(conflicts.ofShard(request.getConflictLimit()))
              .build());
    }
    return reporter
        .report()
        .thenApply(report -> PrimaryReply.newBuilder().setReport(report).build());
  }

  /** An error after which the caller repeats its request. */
  static CommandError tryAgain(String reason) {
    return new CommandError("TRYAGAIN", reason);
  }
}
