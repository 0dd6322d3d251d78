package io.engramdb.control.model;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.store.Named;
import io.engramdb.snapshot.objects.StoreUrl;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of a cluster.
 *
 * @param id distinguishes clusters that have the same name one after another
 * @param archiveStart since when the log is archived; null while it is not
 * @param operation what the controller has yet to finish
 * @param failure why the last operation, or the last attempt of the running one, failed
 */
public record Cluster(
    String name,
    String id,
    Instant createTime,
    Site site,
    Shape shape,
    Options options,
    Phase phase,
    @Nullable Instant archiveStart,
    @Nullable Operation operation,
    @Nullable String failure)
    implements Named {

  /** The stage of a cluster's life. */
  public enum Phase {
    CREATING,
    RUNNING,
    DELETING,
    CREATE_FAILED,
    RESTORE_FAILED;

    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * The first port of each kind. An adopted cluster may have 0 for the proxy and Sentinel. Their
   * hosts are null if they share the first one.
   */
  public record Address(
      String host,
      int port,
      int logPort,
      int proxyPort,
      int sentinelPort,
      @Nullable String proxyHost,
      @Nullable String sentinelHost) {
    public static Address onOneHost(
        String host, int port, int logPort, int proxyPort, int sentinelPort) {
      return new Address(host, port, logPort, proxyPort, sentinelPort, null, null);
    }

    public String family() {
      return host.contains(":") ? "ipv6" : "ipv4";
    }
  }

  /**
   * What is fixed at creation.
   *
   * @param backupStore the URL for daily snapshots and the archive
   * @param adoptedFrom the directory or resource of an adopted cluster
   */
  public record Site(
      Address address,
      boolean tls,
      @Nullable String subnetGroup,
      @Nullable String kmsKeyId,
      String backupStore,
      @Nullable String adoptedFrom) {
    /** Returns the file that {@code kmsKeyId} names, which encrypts the disks and the store. */
    public @Nullable Path dataKeyFile() {
      String file = StoreUrl.parse(backupStore).option(StoreUrl.KEY_FILE);
      return kmsKeyId == null || file == null ? null : Path.of(file);
    }
  }

  /**
   * What the reconciler changes by adding, removing or restarting members.
   *
   * @param flashBytes the flash tier of each data node; 0 without data tiering
   */
  public record Shape(
      String nodeType,
      long heapBytes,
      long flashBytes,
      int shards,
      int replicas,
      boolean singleNode,
      String snapshotWindow,
      int retentionDays) {
    /** Starts the node type of a heap size that was not chosen from the table. */
    public static final String CUSTOM_TYPE = "custom.";

    public static final String DEFAULT_WINDOW = "03:00-04:00";

    public String describe() {
      return "%s of %s with %s each, and %s of backups"
          .formatted(
              count(shards, "shard"),
              isTiered() ? nodeType + " (tiered)" : nodeType,
              count(replicas, "replica"),
              count(retentionDays, "day"));
    }

    private static String count(int number, String noun) {
      return number + " " + noun + (number == 1 ? "" : "s");
    }

    public boolean isTiered() {
      return flashBytes > 0;
    }

    public Shape withBackups(String window, int days) {
      return new Shape(nodeType, heapBytes, flashBytes, shards, replicas, singleNode, window, days);
    }

    public int dataNodes() {
      return shards * (replicas + 1);
    }
  }

  /**
   * What changes without a restart. An adopted cluster keeps its own users, parameters and allow
   * list while the ACL, the parameter group and the security groups are null.
   *
   * @param identity what the nodes report; null keeps that of an adopted or earlier cluster
   */
  public record Options(
      String description,
      @Nullable String acl,
      @Nullable String parameterGroup,
      @Nullable List<String> securityGroups,
      String maintenanceWindow,
      boolean autoUpgrade,
      @Nullable String topic,
      boolean topicActive,
      String engine,
      String engineVersion,
      @Nullable String identity) {}

  public boolean isRunning() {
    return phase == Phase.RUNNING;
  }

  public boolean isIdle() {
    return isRunning() && operation == null;
  }

  public ApiException invalidState(String condition) {
    return new ApiException("InvalidClusterStateFault", "Cluster " + name + " " + condition + ".");
  }

  public void requireNoOperation() {
    if (operation != null) {
      throw invalidState("is updating. Wait until it is available");
    }
  }

  public List<String> securityGroups() {
    return requireNonNullElse(options.securityGroups(), List.of());
  }

  public Cluster with(Shape newShape, Options newOptions) {
    return new Cluster(
        name, id, createTime, site, newShape, newOptions, phase, archiveStart, operation, failure);
  }

  public Cluster begin(Operation next) {
    Phase nextPhase = next instanceof Operation.Delete ? Phase.DELETING : phase;
    // A longer retention does not bring back what the previous one has deleted.
    Instant start =
        next instanceof Operation.Reshape reshape
            ? with(reshape.previous(), options).restorableSince(next.startTime()).orElse(null)
            : archiveStart;
    return new Cluster(name, id, createTime, site, shape, options, nextPhase, start, next, null);
  }

  public Optional<Instant> restorableSince(Instant now) {
    Instant retained = now.minus(Duration.ofDays(shape.retentionDays()));
    return Optional.ofNullable(archiveStart)
        .map(start -> start.isAfter(retained) ? start : retained);
  }

  public Cluster withFailure(@Nullable String reason) {
    return new Cluster(
        name, id, createTime, site, shape, options, phase, archiveStart, operation, reason);
  }

  /** Ends the operation. */
  public Cluster settle(Phase nextPhase, Instant now) {
    Instant start =
        nextPhase == Phase.RUNNING && shape.retentionDays() > 0
            ? requireNonNullElse(archiveStart, now)
            : null;
    return new Cluster(name, id, createTime, site, shape, options, nextPhase, start, null, null);
  }
}
