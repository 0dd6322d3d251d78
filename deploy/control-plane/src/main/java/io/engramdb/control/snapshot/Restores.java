package io.engramdb.control.snapshot;

import static io.engramdb.control.api.ApiException.require;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Operation;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.RestoreSource;
import io.engramdb.control.model.Snapshot;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates what a new cluster is to start with, and hands it to the reconciler. */
public record Restores(
    Resources resources,
    ClusterHandles handles,
    BackupStores stores,
    Uploads uploads,
    Path scratch,
    Clock clock) {
  private static final Pattern S3_ARN = Pattern.compile("(?s)arn:aws[a-z-]*:s3:::([^/]+)/(.+?)/?");
  private static final int MAX_FILES = 500;

  /** A time in a cluster's archive; without a time, its end. */
  public record Moment(String clusterName, @Nullable Instant time) {}

  record Describe(String clusterName) {}

  record Window(Instant earliestTime, Instant latestTime) {}

  public void register(ActionDispatcher api) {
    api.read(
        "DescribeRestoreWindow",
        Describe.class,
        request ->
            window(resources.clusters().get(request.clusterName()))
                .<Object>map(window -> window)
                .orElse(Map.of()));
  }

  /** Returns null for an empty cluster. */
  public @Nullable RestoreSource validate(
      @Nullable String snapshotName, List<String> arns, @Nullable Moment moment) {
    if (Stream.of(snapshotName != null, !arns.isEmpty(), moment != null)
            .filter(given -> given)
            .count()
        > 1) {
      throw ApiException.invalidCombination(
          "Give only one of SnapshotName, SnapshotArns and RestoreFrom.");
    }
    if (snapshotName != null) {
      return new RestoreSource.NamedSnapshot(resources.readableSnapshot(snapshotName).name());
    }
    if (moment != null) {
      return pointInTime(moment);
    }
    require(arns.size() <= MAX_FILES, "SnapshotArns has more than " + MAX_FILES + " files.");
    arns.forEach(this::locate);
    return arns.isEmpty() ? null : new RestoreSource.RdbFiles(arns);
  }

  /** Returns the default number of shards, which is that of the source. */
  public int shardCount(@Nullable RestoreSource source) {
    return switch (source) {
      case RestoreSource.NamedSnapshot named ->
          resources.snapshots().get(named.name()).parts().size();
      case RestoreSource.PointInTime point ->
          resources.clusters().get(point.cluster()).shape().shards();
      case null, default -> 1;
    };
  }

  /** Creates the cluster with the data of the source. */
  public void create(Cluster cluster, @Nullable RestoreSource source) throws IOException {
    Staging staging = staging(cluster);
    try {
      RestoreRequest seed =
          switch (source) {
            case RestoreSource.NamedSnapshot named ->
                fromSnapshot(resources.snapshots().get(named.name()), staging);
            case RestoreSource.RdbFiles files ->
                RestoreRequest.of(
                    staging.files(files.locations().stream().map(this::locate).toList()));
            case RestoreSource.PointInTime point -> fromArchive(point);
            case null -> null;
          };
      handles.of(cluster).driver().create(cluster, seed);
    } finally {
      if (staging.isLocal()) {
        staging.clear();
      }
    }
  }

  /** Deletes the copies that were made for a restore, and the uploads of an encrypted cluster. */
  public void release(Cluster cluster) throws IOException {
    staging(cluster).clear();
    if (cluster.site().kmsKeyId() == null) {
      return;
    }
    List<String> needed =
        resources.clusters().all().stream()
            .filter(other -> !other.id().equals(cluster.id()))
            .flatMap(other -> sourceFiles(other).stream())
            .toList();
    for (String arn : sourceFiles(cluster)) {
      Optional<Path> upload = uploads.find(arn);
      if (upload.isPresent() && !needed.contains(arn)) {
        Files.deleteIfExists(upload.get());
      }
    }
  }

  private static List<String> sourceFiles(Cluster cluster) {
    return cluster.operation() instanceof Operation.Create create
            && create.source() instanceof RestoreSource.RdbFiles files
        ? files.locations()
        : List.of();
  }

  /** Copies in the cluster's own store go with the cluster, also after a failed restore. */
  private Staging staging(Cluster cluster) {
    return new Staging(
        handles.platform().sharesFiles()
            ? fileUrl(scratch.resolve(cluster.name()))
            : StoreUrl.parse(cluster.site().backupStore()).child("seed"),
        cluster.site().dataKeyFile());
  }

  private RestoreRequest fromSnapshot(Snapshot snapshot, Staging staging) throws IOException {
    RestoreRequest repair =
        snapshot.automated() ? new WholeSnapshots(handles).repair(snapshot) : null;
    // Without a target, the parts agree, and any restore completes their prepares.
    return repair != null && repair.target() != null
        ? repair
        : RestoreRequest.of(List.of(staging.snapshot(snapshot)));
  }

  private RestoreRequest fromArchive(RestoreSource.PointInTime point) {
    Cluster origin = resources.clusters().get(point.cluster());
    handles.archive(origin);
    StoreUrl store = StoreUrl.parse(origin.site().backupStore());
    return point.time() == null
        ? RestoreRequest.newest(store)
        : RestoreRequest.at(store, point.time());
  }

  private RestoreSource pointInTime(Moment moment) {
    Cluster origin = resources.runningCluster(moment.clusterName());
    Window window =
        window(origin)
            .orElseThrow(
                () ->
                    origin.invalidState(
                        "has no archive, which needs a SnapshotRetentionLimit above 0"));
    Instant time = moment.time();
    require(
        time == null
            || !(time.isBefore(window.earliestTime()) || time.isAfter(window.latestTime())),
        "Time must be between " + window.earliestTime() + " and " + window.latestTime() + ".");
    return new RestoreSource.PointInTime(origin.name(), time);
  }

  private Optional<Window> window(Cluster cluster) {
    Instant now = clock.instant();
    return cluster.restorableSince(now).map(start -> new Window(start, now));
  }

  private StoreUrl locate(String arn) {
    Matcher object = S3_ARN.matcher(arn);
    if (object.matches()) {
      return stores.s3Object(object.group(1), object.group(2));
    }
    return fileUrl(
        uploads
            .find(arn)
            .orElseThrow(
                () ->
                    ApiException.invalid(
                        arn + " is neither arn:aws:s3:::BUCKET/OBJECT nor a current upload.")));
  }

  private static StoreUrl fileUrl(Path path) {
    return new StoreUrl(StoreUrl.FILE, path.toString(), "", Map.of());
  }
}
