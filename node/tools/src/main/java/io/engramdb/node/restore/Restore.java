package io.engramdb.node.restore;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.FileHead;
import io.engramdb.node.restore.Alignment.Part;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.restore.ClusterPlanner;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns a restore request into RDB files on this machine.
 *
 * @param keys the first, if there is one, encrypts these files
 * @param sharedSince when the restore was requested, if each new shard runs it separately
 */
public record Restore(RestoreRequest request, KeyRing keys, @Nullable Instant sharedSince) {
  public Restore(RestoreRequest request, KeyRing keys) {
    this(request, keys, null);
  }

  public Restore(RestoreRequest request) {
    this(request, KeyRing.EMPTY);
  }

  /** What would be done, a line for each step. */
  public List<String> plan() throws IOException {
    List<StoreUrl> from = request.urls();
    List<String> lines = new ArrayList<>();
    List<StoreUrl> files = files(from, lines::add);
    files.forEach(each -> lines.add("load the file " + each));
    if (!files.isEmpty()) {
      return lines;
    }
    List<StoreUrl> stores = stores(from.getFirst(), lines::add);
    if (restoresSet(stores)) {
      try (ClusterStore store = new ClusterStore(from.getFirst(), viewTime())) {
        new SetPlanner(store, request, lines::add)
            .plan()
            .forEach(each -> lines.addAll(each.shard().plan().text()));
      }
    } else {
      try (RestoreSource source = RestoreSource.open(stores)) {
        plans(source, lines::add).forEach(each -> lines.addAll(each.plan().text()));
      }
    }
    return lines;
  }

  /** Whether the snapshots of several shards must be chosen together. */
  private boolean restoresSet(List<StoreUrl> stores) throws IOException {
    return request.target() == null
        && stores.size() > 1
        && (request.snapshot() != null || !SetPlanner.areIndependent(request.urls().getFirst()));
  }

  /** Returns the store of each shard. */
  private List<StoreUrl> stores(StoreUrl from, Consumer<String> notes) throws IOException {
    List<StoreUrl> stores = StoreRoot.storesToRestore(from, request.target() != null, notes);
    if (request.history() == null && !(request.target() instanceof RestoreTarget.Index)) {
      return stores;
    }
    stores = RemovedShards.exclude(stores);
    if (stores.size() > 1) {
      throw new IOException(
          from
              + " is the store of "
              + stores.size()
              + " shards: --history and --to-position mean one of them");
    }
    return stores;
  }

  private List<ClusterPlanner.ShardPlan> plans(RestoreSource source, Consumer<String> notes)
      throws IOException {
    RestoreTarget target = request.target();
    if (target == null) {
      return source.snapshots(request.snapshot(), notes);
    }
    String command = request.beforeCommand();
    long untilMs = target instanceof RestoreTarget.Time time ? time.ms() : Long.MAX_VALUE;
    if (source.stores().size() == 1) {
      SnapshotStore store = source.stores().getFirst();
      RestorePlanner planner = new RestorePlanner(store, request.history(), request.occurrence());
      RestorePlan plan =
          command == null
              ? planner.plan(target)
              : planner.before(PointInTime.search(command), command, untilMs);
      return List.of(new ClusterPlanner.ShardPlan(store, plan));
    }
    ClusterPlanner planner =
        new ClusterPlanner(source.stores(), source.removals(), request.occurrence(), notes);
    if (command != null) {
      return planner.before(PointInTime.search(command), command, untilMs);
    }
    return untilMs == Long.MAX_VALUE ? planner.newest() : planner.at(untilMs);
  }

  /**
   * Makes the RDB files with which the cluster begins, all whole and compared, or fails.
   *
   * @param directory where they go; it is empty
   */
  public List<Path> fetch(Path directory, RestoreProgress output) throws IOException {
    List<StoreUrl> from = request.urls();
    List<StoreUrl> files = files(from, output::message);
    if (!files.isEmpty()) {
      return RestoreFiles.fetch(files, directory, keys.first(), output);
    }
    List<Path> restored;
    List<StoreUrl> stores = stores(from.getFirst(), output::message);
    if (restoresSet(stores)) {
      try (ClusterStore store = new ClusterStore(from.getFirst(), viewTime())) {
        List<Part> parts = new SetPlanner(store, request, output::message).plan();
        restored = new ShardFetcher(request, keys, directory, output).fetchAll(parts);
      }
    } else {
      try (RestoreSource source = RestoreSource.open(stores)) {
        restored = fetchShards(source, directory, output);
      }
    }
    SlotSet missing = SeedFile.missingSlots(restored, keys);
    if (!missing.isEmpty()) {
      String problem = from.getFirst() + " has no shard with slots " + missing;
      if (!stores.equals(from)) {
        throw new IOException(problem + "; to restore one shard alone, name its folder");
      }
      output.message("warning: " + problem + ", so their keys are not restored");
    }
    return restored;
  }

  /** A fetch before this time might miss a transaction that another new shard finds. */
  public Instant notBefore() {
    return viewTime() == null ? Instant.EPOCH : StoreAsOf.completeAt(viewTime());
  }

  /** Null if this restore need not agree with others on what is the newest. */
  private @Nullable Instant viewTime() {
    return request.target() instanceof RestoreTarget.Time ? null : sharedSince;
  }

  /** Aligns the shards only once a file shows a transaction, so that other clusters pay nothing. */
  private List<Path> fetchShards(RestoreSource source, Path directory, RestoreProgress output)
      throws IOException {
    List<ClusterPlanner.ShardPlan> plans = plans(source, output::message);
    ShardFetcher fetcher = new ShardFetcher(request, keys, directory, output);
    List<Path> files = new ArrayList<>();
    for (ClusterPlanner.ShardPlan each : plans) {
      files.add(fetcher.fetch(files.size(), new Part(each, List.of())));
      if (source.stores().size() > 1
          && ClusterCut.recordsOf(FileHead.read(files.getLast(), keys)).hasCommitted()) {
        if (request.target() == null) {
          throw new IOException("the store has just received newer snapshots; repeat the restore");
        }
        if (viewTime() == null) {
          return fetcher.fetchAligned(source, plans, files.size());
        }
        // If the new shards differed on what is the newest, they would part a transaction.
        for (Path file : files) {
          Files.delete(file);
        }
        return new Restore(request, keys).fetchShards(source.asOf(viewTime()), directory, output);
      }
    }
    return files;
  }

  /** RDB files of other servers that are meant; none if it is a store of snapshots. */
  private List<StoreUrl> files(List<StoreUrl> from, Consumer<String> notes) throws IOException {
    return request.target() != null || request.keyPattern() != null || request.snapshot() != null
        ? List.of()
        : RestoreFiles.resolve(from, notes);
  }
}
