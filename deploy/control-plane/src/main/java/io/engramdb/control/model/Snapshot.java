package io.engramdb.control.model;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.store.Named;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of all shards.
 *
 * @param cluster the cluster as it was then
 * @param multiRegion the Multi-Region cluster to which it belonged then
 * @param store a URL: the cluster's backup store if automated, else a store of its own
 * @param parts empty until the snapshot is complete
 * @param task what the controller has yet to finish
 * @param failure why the last task, or the last attempt of the running one, failed
 */
public record Snapshot(
    String name,
    boolean automated,
    Instant createTime,
    Cluster cluster,
    @Nullable MultiRegionCluster multiRegion,
    @Nullable String kmsKeyId,
    String store,
    List<Part> parts,
    @Nullable Task task,
    @Nullable String failure)
    implements Named {

  /** The snapshot of one shard, at a path in a folder of the store. The root folder is empty. */
  public record Part(
      String folder, String path, @Nullable String slots, long sizeBytes, Instant time) {}

  /** An accepted request on a snapshot. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "Kind")
  @JsonSubTypes({
    @JsonSubTypes.Type(Snapshot.Take.class),
    @JsonSubTypes.Type(Snapshot.Copy.class),
    @JsonSubTypes.Type(Snapshot.Export.class),
    @JsonSubTypes.Type(Snapshot.Delete.class)
  })
  public sealed interface Task {}

  /** Takes the snapshot. A final one is taken as part of its cluster's deletion. */
  public record Take(boolean beforeDeletion) implements Task {}

  /** Copies the parts of another snapshot. */
  public record Copy(String source) implements Task {}

  /** Writes RDB files. Once started, objects with their names are from an earlier attempt. */
  public record Export(String bucket, String prefix, boolean started) implements Task {}

  /** Deletes the files, then the record. */
  public record Delete() implements Task {}

  public boolean isReadable() {
    return !parts.isEmpty() && !(task instanceof Delete);
  }

  public String status() {
    return switch (task) {
      case Take _ -> "creating";
      case Copy _ -> "copying";
      case Export _ -> "exporting";
      case Delete _ -> "deleting";
      case null -> parts.isEmpty() ? "failed" : "available";
    };
  }

  public ApiException invalidState(String state) {
    return new ApiException("InvalidSnapshotStateFault", "Snapshot " + name + " is " + state + ".");
  }

  public Snapshot begin(Task next) {
    return new Snapshot(
        name, automated, createTime, cluster, multiRegion, kmsKeyId, store, parts, next, null);
  }

  public Snapshot complete(List<Part> stored) {
    return new Snapshot(
        name, automated, createTime, cluster, multiRegion, kmsKeyId, store, stored, null, null);
  }

  public Snapshot fail(String reason) {
    return new Snapshot(
        name, automated, createTime, cluster, multiRegion, kmsKeyId, store, parts, null, reason);
  }

  public Snapshot delayed(@Nullable String reason) {
    return new Snapshot(
        name, automated, createTime, cluster, multiRegion, kmsKeyId, store, parts, task, reason);
  }
}
