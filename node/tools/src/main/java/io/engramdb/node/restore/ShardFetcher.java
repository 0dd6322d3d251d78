package io.engramdb.node.restore;

import io.engramdb.node.feature.Features;
import io.engramdb.node.restore.Alignment.Part;
import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.archive.SegmentHead;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.restore.ClusterPlanner;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Writes one RDB file for each planned shard of a {@link Restore} into a directory. */
record ShardFetcher(RestoreRequest request, KeyRing keys, Path directory, RestoreProgress output) {
  /** Writes or replaces the file of the shard with this number, and returns it. */
  Path fetch(int shard, Part part) throws IOException {
    Path file = fileOf(shard);
    Files.deleteIfExists(file);
    output.message("restoring " + write(part, file));
    return file;
  }

  /**
   * Returns files that have all parts of each transaction or none.
   *
   * @param fetched how many plans have their file, which stays if the alignment does not change it
   */
  List<Path> fetchAligned(RestoreSource source, List<ClusterPlanner.ShardPlan> plans, int fetched)
      throws IOException {
    Alignment alignment = new Alignment(source, plans);
    List<Part> parts;
    if (request.target() != null) {
      parts = alignment.align(request.beforeCommand(), output::message);
    } else {
      ClusterCut snapshots = alignment.ofSnapshots();
      if (!snapshots.isConsistent()) {
        for (int i = 0; i < fetched; i++) {
          Files.delete(fileOf(i));
        }
        return fetchThroughArchive(snapshots.newestSnapshotMs());
      }
      parts = plans.stream().map(each -> Part.of(each, snapshots)).toList();
    }
    List<Path> files = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      boolean stays = i < fetched && parts.get(i).equals(new Part(plans.get(i), List.of()));
      files.add(stays ? fileOf(i) : fetch(i, parts.get(i)));
    }
    return files;
  }

  private List<Path> fetchThroughArchive(long timeMs) throws IOException {
    String problem = "the shards' snapshots lie on different sides of transactions across shards";
    output.message(problem + ", so the archive brings all to " + Instant.ofEpochMilli(timeMs));
    try {
      return new Restore(request.throughArchive(timeMs), keys).fetch(directory, output);
    } catch (ArchiveException e) {
      throw new IOException(
          problem
              + ". Restore a set from engram snapshot create, which needs no archive, or give"
              + " --to-time. The archive cannot align these: "
              + e.getMessage(),
          e);
    }
  }

  private Path fileOf(int shard) {
    return directory.resolve("restored-" + (shard + 1) + ".rdb");
  }

  /** Returns a description of what the file holds. */
  private String write(Part part, Path to) throws IOException {
    SnapshotStore store = part.shard().store();
    RestorePlan plan = part.shard().plan();
    if (request.target() == null && request.keyPattern() == null && part.decided().isEmpty()) {
      return RestoreSource.fetch(
          store, Objects.requireNonNull(plan.base()), to, keys.first(), output);
    }
    plan.text().forEach(output::message);
    long logBytes = plan.segments().stream().mapToLong(SegmentHead::sizeBytes).sum();
    try (RestoreProgress.Meter progress = output.meter("replaying the log", "records", logBytes)) {
      return PointInTime.write(
          store,
          plan,
          part.decided(),
          request.keyPattern(),
          to,
          progress,
          Features.installed(),
          keys.first());
    }
  }
}
