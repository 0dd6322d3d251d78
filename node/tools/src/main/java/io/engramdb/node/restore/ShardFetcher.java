package io.engramdb.node.restore;

import io.engramdb.node.feature.Features;
import io.engramdb.node.restore.Alignment.Part;
import io.engramdb.snapshot.archive.SegmentHead;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.restore.ClusterPlanner;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
    List<Part> parts = new Alignment(source, plans).align(request.beforeCommand(), output::message);
    List<Path> files = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      boolean stays = i < fetched && parts.get(i).equals(new Part(plans.get(i), List.of()));
      files.add(stays ? fileOf(i) : fetch(i, parts.get(i)));
    }
    return files;
  }

  List<Path> fetchAll(List<Part> parts) throws IOException {
    List<Path> files = new ArrayList<>();
    for (Part each : parts) {
      files.add(fetch(files.size(), each));
    }
    return files;
  }

  private Path fileOf(int shard) {
    return directory.resolve("restored-" + (shard + 1) + ".rdb");
  }

  /** Returns a description of what the file holds. */
  private String write(Part part, Path to) throws IOException {
    SnapshotStore store = part.shard().store();
    RestorePlan plan = part.shard().plan();
    boolean hasNoLog = request.target() == null && plan.base() != null && plan.segments().isEmpty();
    if (hasNoLog && request.keyPattern() == null && part.decided().isEmpty()) {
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
