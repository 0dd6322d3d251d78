package io.engramdb.node.server;

import static io.engramdb.node.server.RegionClusters.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.StateCommands;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Feature;
import io.engramdb.node.feature.Features;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.server.RegionClusters.Cluster;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Command;
import io.engramdb.node.transaction.v1.Decision;
import io.engramdb.node.transaction.v1.Key;
import io.engramdb.node.transaction.v1.Prepare;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters become regions while they have prepared transactions. */
@Tag("long")
@NullMarked
class RegionTransactionsTest {
  /** The first shard gives no outcome for an epoch that it has not reached. */
  private static final AttemptId ID =
      AttemptId.newBuilder().setShard("1".repeat(40)).setEpoch(1_000).build();

  /** {@code LOGCHANGE hex} logs a step of a transaction, so that the test decides when it ends. */
  private static final class Steps implements Feature {
    @Override
    public List<CommandFamily> commands(ValueLimits limits) {
      return List.of(
          table -> {
            table.group(CommandGroup.MODULE, FeatureVersion.EXTENSIONS);
            table.other("logchange", "1.0.0", 2, Steps::log).logged().add(Traits.ON_ANCHOR);
          });
    }

    private static void log(ExecutionContext context, Args args, ReplyWriter reply) {
      byte[] change = HexFormat.of().parseHex(args.text(1));
      StateCommands.change(context, TransactionRecords.of(context.keyspaces()), change);
      reply.ok();
    }
  }

  @Test
  void theCopyWaitsForThePreparesOfBothClusters(@TempDir Path root) throws Exception {
    try (RegionClusters regions = new RegionClusters(root)) {
      Cluster founder = startWithPrepare(regions, 2);
      Cluster newcomer = startWithPrepare(regions, 1);
      RegionAdmin admin = new RegionAdmin(Duration.ofSeconds(60), _ -> {}).allowingPlainLinks();
      List<RegionCluster> both = List.of(describe(founder), describe(newcomer));
      FutureTask<?> addition = new FutureTask<>(() -> admin.add(both));
      Thread.ofPlatform().daemon().start(addition);

      awaitProblem(newcomer, "another shard is not ready");
      log(newcomer, 0, Change.newBuilder().setResolved(ID));
      awaitProblem(newcomer, "a transaction across shards has yet to end");
      Decision.Builder decision = Decision.newBuilder().setId(ID).addParticipants("2".repeat(40));
      log(founder, 0, Change.newBuilder().setDecision(decision));
      addition.get();
      regions.await("GET a", "$1|1|");
    }
  }

  /** The last shard prepares {@code INCR a}. */
  private static Cluster startWithPrepare(RegionClusters regions, int shards) throws Exception {
    Cluster cluster = regions.define(shards, 1);
    cluster.nodes.features = Features.installed().with(new Steps());
    cluster.start();
    Prepare.Builder prepare = Prepare.newBuilder().setId(ID);
    prepare.addKeys(Key.newBuilder().setName(ByteString.copyFromUtf8("a")));
    List<ByteString> words = Stream.of("INCR", "a").map(ByteString::copyFromUtf8).toList();
    prepare.getWritesBuilder().addEffects(Command.newBuilder().addAllWords(words));
    log(cluster, shards - 1, Change.newBuilder().setPrepare(prepare));
    return cluster;
  }

  private static void log(Cluster cluster, int node, Change.Builder change) throws Exception {
    String hex = HexFormat.of().formatHex(change.build().toByteArray());
    assertEquals("+OK|", cluster.direct(node, "LOGCHANGE " + hex));
  }

  private static void awaitProblem(Cluster cluster, String problem) throws Exception {
    until(problem, () -> cluster.direct(0, "REGIONS STATUS"), text -> text.contains(problem));
  }

  private static RegionCluster describe(Cluster cluster) {
    ServerAddress first =
        new ServerAddress("127.0.0.1", cluster.nodes.node(0).port, false, null, null, null);
    return new RegionCluster("region-" + cluster.id, List.of(first), cluster.access().addresses());
  }
}
