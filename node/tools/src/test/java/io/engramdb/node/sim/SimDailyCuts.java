package io.engramdb.node.sim;

import io.engramdb.node.backup.cut.CutPeers;
import io.engramdb.node.backup.cut.CutStore;
import io.engramdb.node.backup.cut.DailyCut;
import io.engramdb.node.backup.v1.CutReply;
import io.engramdb.node.backup.v1.CutRequest;
import io.engramdb.node.backup.v1.RoundId;
import io.engramdb.node.backup.v1.Step;
import io.engramdb.node.config.StorageNames;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.retention.SnapshotWindow;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs the real rounds of daily snapshots on a simulated cluster, with a store in a directory. */
@NullMarked
final class SimDailyCuts {
  private static final long MS = 1_000_000;
  private static final long TICK_MS = 100;
  private static final long WINDOW_MS = 3_600_000;
  private static final long FIRST_DAY_MS = 1_800_000_000_000L;

  final StoreUrl store;
  final Set<RoundId> rounds = new HashSet<>();

  /** A path of each set that the shards took for complete, by its time. */
  final NavigableMap<Long, String> completeSets = new TreeMap<>();

  /** Runs when a shard's primary receives a request. */
  BiConsumer<Integer, Step> onRequest = (_, _) -> {};

  IntPredicate refusesUploads = _ -> false;

  private final SimCluster cluster;
  private final Random random;
  private final Map<DurableShard, DailyCut> cuts = new HashMap<>();
  private SnapshotWindow.@Nullable Span window;
  private int day;

  SimDailyCuts(SimCluster cluster, Random random, Path directory) {
    this.cluster = cluster;
    this.random = random;
    store = StoreUrl.parse("file:" + directory.resolve("store"));
    cluster.schedule(TICK_MS * MS, this::tick);
  }

  void openNextWindow() {
    day++;
    window = new SnapshotWindow.Span(nowMs(), nowMs() + WINDOW_MS);
  }

  boolean isWindowComplete() {
    return window == null || completeSets.ceilingKey(window.beginMs()) != null;
  }

  private long nowMs() {
    return FIRST_DAY_MS + Duration.ofDays(day).toMillis() + cluster.nowNs() / MS;
  }

  private SnapshotStore open(int shard) throws IOException {
    return SnapshotStore.open(store.child("shard-" + (shard + 1)));
  }

  List<Integer> snapshotCounts() throws IOException {
    List<Integer> counts = new ArrayList<>();
    for (int shard = 0; shard < cluster.shards().size(); shard++) {
      try (SnapshotStore own = open(shard)) {
        counts.add(own.list().size());
      }
    }
    return counts;
  }

  private void tick() {
    for (int shard = 0; shard < cluster.shards().size(); shard++) {
      for (SimNode node : cluster.shard(shard).nodes()) {
        if (node.isRunning()) {
          DailyCut cut = cutOf(shard, node);
          node.scheduler().execute(() -> cut.tick(window));
        }
      }
    }
    cluster.schedule(TICK_MS * MS, this::tick);
  }

  DailyCut cutOf(int shard, SimNode node) {
    return cuts.computeIfAbsent(node.durable(), _ -> new Node(shard, node).newCut());
  }

  /** The network and the store of one process. */
  private final class Node implements CutPeers, CutStore.Series {
    private final int shard;
    private final SimNode node;
    private final SimScheduler scheduler;
    private final SnapshotDirectory directory;

    Node(int shard, SimNode node) {
      this.shard = shard;
      this.node = node;
      scheduler = node.scheduler();
      directory = cluster.shard(shard).snapshots().openDirectoryOf(node);
    }

    DailyCut newCut() {
      CutStore files = new CutStore(StorageNames.uuidOf(ownShard()), directory, this);
      return new DailyCut(
          new DailyCut.Parts(
              node.durable(),
              scheduler,
              this,
              files,
              scheduler::execute,
              () -> nowMs(),
              () -> 6_000));
    }

    @Override
    public String ownShard() {
      return SimSlotNode.idOf(shard);
    }

    @Override
    public List<String> shards() {
      return IntStream.range(0, cluster.shards().size()).mapToObj(SimSlotNode::idOf).toList();
    }

    @Override
    public List<String> members() {
      return cluster.shard(shard).nodes().stream()
          .sorted(Comparator.comparing(node::equals))
          .map(SimNode::name)
          .toList();
    }

    @Override
    public CompletableFuture<CutReply> callPrimary(String id, CutRequest request, long timeoutMs) {
      rounds.add(request.getRound());
      int target = SimSlotNode.numberOf(id);
      return call(
          target,
          cluster.shard(target).leading(),
          timeoutMs,
          cut -> {
            onRequest.accept(target, request.getStep());
            return cut.primary.handle(request);
          });
    }

    @Override
    public CompletableFuture<CutReply> callMember(String name, CutRequest request, long timeoutMs) {
      SimNode member =
          cluster.shard(shard).nodes().stream()
              .filter(each -> each.name().equals(name))
              .findAny()
              .orElse(null);
      return call(shard, member, timeoutMs, cut -> cut.member.handle(request));
    }

    /** Each shard is further away than the one before, so that their steps never coincide. */
    private CompletableFuture<CutReply> call(
        int target,
        @Nullable SimNode to,
        long timeoutMs,
        Function<DailyCut, CompletableFuture<CutReply>> handler) {
      if (to == null || !to.isRunning()) {
        return CompletableFuture.failedFuture(new IOException("it is down"));
      }
      CompletableFuture<CutReply> result = new CompletableFuture<>();
      scheduler.schedule(
          () -> result.completeExceptionally(new IOException("no answer")), timeoutMs);
      DailyCut cut = cutOf(target, to);
      Runnable arrive =
          () -> {
            var _ =
                handler
                    .apply(cut)
                    .thenAccept(reply -> scheduler.execute(() -> result.complete(reply)));
          };
      if (!cluster.isFaulty() || random.nextInt(500) != 0) {
        cluster.schedule((15L * target + random.nextInt(3)) * MS, arrive);
      }
      return result;
    }

    @Override
    public SnapshotStore open() throws IOException {
      return SimDailyCuts.this.open(shard);
    }

    @Override
    public StoredSnapshot publish(SnapshotStore to, SnapshotManifest own, long createdMs)
        throws IOException {
      if (refusesUploads.test(shard)) {
        throw new IOException("the store is full");
      }
      // The local snapshots of all simulated shards have the same shard id.
      SnapshotManifest manifest =
          new SnapshotManifest(
              StorageNames.uuidOf(ownShard()),
              own.incarnation(),
              own.term(),
              own.index(),
              own.logTime(),
              own.records(),
              own.runningChecksum(),
              own.leaseMs(),
              own.keys(),
              own.digest(),
              own.sizeBytes(),
              own.crc32c(),
              own.rdbVersion(),
              createdMs);
      return to.publishVerified(SnapshotSeries.AUTOMATIC, manifest, directory.file(own));
    }

    @Override
    public void applyRetention(SnapshotStore in, StoredSnapshot newest) {
      completeSets.put(newest.manifest().createdMs(), newest.path());
    }
  }
}
