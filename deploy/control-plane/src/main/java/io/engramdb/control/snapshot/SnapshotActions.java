package io.engramdb.control.snapshot;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.event.Events;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.RestoreSource;
import io.engramdb.control.model.Snapshot;
import io.engramdb.control.platform.Outage;
import io.engramdb.control.tag.Tag;
import io.engramdb.control.tag.Tags;
import io.engramdb.snapshot.objects.ObjectNames;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The actions on snapshots. They store a task, which the {@link SnapshotController} carries out.
 */
public record SnapshotActions(
    Resources resources, BackupStores stores, Events events, Tags tags, Clock clock) {
  private static final int QUOTA = 10_000;
  private static final int MAX_NAME_CHARS = 255;

  /** A failover must not cost the snapshot that somebody takes before a deletion. */
  private static final Duration FAILOVER_GRACE = Duration.ofSeconds(15);

  record Create(
      String clusterName,
      String snapshotName,
      @Nullable String kmsKeyId,
      @Nullable List<Tag> tags) {}

  record Copy(
      String sourceSnapshotName,
      String targetSnapshotName,
      @Nullable String targetBucket,
      @Nullable String kmsKeyId,
      @Nullable List<Tag> tags) {}

  record Delete(String snapshotName) {}

  record Describe(
      @Nullable String clusterName,
      @Nullable String snapshotName,
      @Nullable String source,
      boolean showDetail,
      @Nullable Integer maxResults,
      @Nullable String nextToken)
      implements Paged {}

  record Response(SnapshotView snapshot) {}

  public void register(ActionDispatcher api) {
    api.write("CreateSnapshot", Create.class, request -> take(request, false));
    api.write("CopySnapshot", Copy.class, this::copy);
    api.write("DeleteSnapshot", Delete.class, this::delete);
    api.read("DescribeSnapshots", Describe.class, this::describe);
  }

  /** Reserves and returns the name of a snapshot that the cluster's deletion will take. */
  public String requestFinal(String clusterName, String snapshotName) {
    return take(new Create(clusterName, snapshotName, null, null), true).snapshot().name();
  }

  /** Ends the snapshots that are waiting for a cluster to recover, so that it can be deleted. */
  public void cancelFailing(Cluster cluster, @Nullable Outage outage) {
    for (Snapshot each : resources.snapshotsWithTask()) {
      if (each.task() instanceof Snapshot.Take
          && each.cluster().id().equals(cluster.id())
          && isFailing(each, outage)) {
        String cause = "the cluster was deleted while the snapshot was waiting for it";
        resources.snapshots().put(each.fail(cause));
        events.publish(cluster, "SnapshotFailed", "Snapshot " + each.name() + " failed: " + cause);
      }
    }
  }

  private boolean isFailing(Snapshot snapshot, @Nullable Outage outage) {
    return (outage != null && outage.isLasting())
        || ((outage != null || snapshot.failure() != null)
            && clock.instant().isAfter(snapshot.createTime().plus(FAILOVER_GRACE)));
  }

  private Response take(Create request, boolean beforeDeletion) {
    Cluster cluster = resources.runningCluster(request.clusterName());
    String name = newName(request.snapshotName());
    // An operation that keeps failing must not prevent saving the data.
    if (cluster.failure() == null) {
      cluster.requireNoOperation();
    }
    // An inherited key is not reported, because Terraform would replace the snapshot.
    String key = request.kmsKeyId();
    return insert(
        new Snapshot(
            name,
            false,
            clock.instant(),
            cluster,
            resources.multiRegionOf(cluster).orElse(null),
            key,
            stores.forSnapshot(name, key, cluster.site().backupStore()),
            List.of(),
            new Snapshot.Take(beforeDeletion),
            null),
        request.tags());
  }

  private Response copy(Copy request) {
    Snapshot source = resources.readableSnapshot(request.sourceSnapshotName());
    if (request.targetBucket() != null) {
      return export(source, request.targetBucket(), request);
    }
    String name = newName(request.targetSnapshotName());
    String key = request.kmsKeyId() != null ? request.kmsKeyId() : source.kmsKeyId();
    return insert(
        new Snapshot(
            name,
            false,
            source.createTime(),
            source.cluster(),
            source.multiRegion(),
            key,
            stores.forSnapshot(name, key, source.store()),
            List.of(),
            new Snapshot.Copy(source.name()),
            null),
        requireNonNullElse(request.tags(), tags.of(source)));
  }

  private Response export(Snapshot source, String bucket, Copy request) {
    if (request.kmsKeyId() != null || (request.tags() != null && !request.tags().isEmpty())) {
      throw ApiException.invalidCombination(
          "An export is a set of plain RDB files, without KmsKeyId or Tags.");
    }
    if (source.task() != null) {
      throw source.invalidState(source.status());
    }
    String prefix = request.targetSnapshotName();
    require(
        prefix.length() <= MAX_NAME_CHARS && ObjectNames.isValid(prefix),
        "TargetSnapshotName must be a path of letters, digits, dots, underscores and hyphens.");
    stores.s3Object(bucket, prefix);
    return begin(source, new Snapshot.Export(bucket, prefix, false));
  }

  private Response delete(Delete request) {
    Snapshot snapshot = resources.snapshots().get(request.snapshotName());
    if (resources.isInUse(snapshot)) {
      throw snapshot.invalidState("in use");
    }
    return begin(snapshot, new Snapshot.Delete());
  }

  private Object describe(Describe request) {
    Predicate<Snapshot> source =
        switch (requireNonNullElse(request.source(), "")) {
          case "" -> _ -> true;
          case "system", "automated" -> Snapshot::automated;
          case "user", "manual" -> snapshot -> !snapshot.automated();
          default -> throw ApiException.invalid("Source is system or user.");
        };
    List<Snapshot> snapshots =
        resources.snapshots().select(request.snapshotName()).stream()
            .filter(source)
            .filter(
                each ->
                    request.clusterName() == null
                        || each.cluster().name().equalsIgnoreCase(request.clusterName()))
            .toList();
    if (snapshots.isEmpty() && request.snapshotName() != null) {
      throw new ApiException(
          "SnapshotNotFoundFault",
          "Snapshot " + request.snapshotName() + " has another cluster or source.");
    }
    List<RestoreSource> restores = resources.restores();
    return request.page(
        "Snapshots",
        snapshots,
        Snapshot::name,
        each ->
            SnapshotView.of(
                each,
                tags.arn(each),
                restores.contains(new RestoreSource.NamedSnapshot(each.name())),
                request.showDetail()));
  }

  private String newName(String requested) {
    String name = Names.lowerCase("A snapshot's name", requested, MAX_NAME_CHARS);
    resources.snapshots().requireAbsent(name);
    return name;
  }

  private Response insert(Snapshot snapshot, @Nullable List<Tag> initialTags) {
    resources.snapshots().insert(snapshot, QUOTA);
    tags.add(snapshot, initialTags);
    return response(snapshot);
  }

  private Response begin(Snapshot snapshot, Snapshot.Task task) {
    Snapshot busy = snapshot.begin(task);
    resources.snapshots().put(busy);
    return response(busy);
  }

  private Response response(Snapshot snapshot) {
    return new Response(SnapshotView.of(snapshot, tags.arn(snapshot), false, false));
  }
}
