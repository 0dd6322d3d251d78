package io.engramdb.node.orchestration.local;

import static io.engramdb.node.orchestration.setup.SettingRules.range;
import static io.engramdb.node.orchestration.setup.SettingRules.require;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.autoscale.ScalingEvent;
import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import io.engramdb.snapshot.objects.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The autoscaling policy of a local cluster, and its latest events. They have files of their own,
 * so earlier releases still read {@code cluster.json}, and a change needs no lock.
 */
public record LocalAutoscaling(ClusterDirectory files) {

  private static final String POLICY_FILE = "autoscale.json";
  private static final String EVENTS_FILE = "autoscale-events.json";
  private static final int FORMAT = 1;
  private static final int MAX_EVENTS = 50;

  /**
   * The part of {@code engram status}.
   *
   * @param supervised whether a supervisor applies the policy
   * @param events oldest first
   */
  public record Status(ScalingPolicy policy, boolean supervised, List<ScalingEvent> events) {}

  record StoredPolicy(int format, ScalingPolicy policy) {
    StoredPolicy {
      requireFormat(format);
      Objects.requireNonNull(policy, "policy");
    }
  }

  record StoredEvents(int format, List<ScalingEvent> events) {
    StoredEvents {
      requireFormat(format);
      events = List.copyOf(events);
    }
  }

  private static void requireFormat(int format) {
    require(format == FORMAT, "this program reads format " + FORMAT + ", not " + format);
  }

  /** Refuses a policy that a cluster with these settings cannot follow. */
  public static void check(ScalingPolicy policy, ClusterSettings settings) {
    require(settings.clusterEnabled(), "--autoscale needs --cluster-enabled yes");
    range("the maximum of --autoscale", policy.maxShards(), 1, SettingsCheck.MAX_SHARDS);
  }

  /** Returns nothing while autoscaling is off. */
  public Optional<ScalingPolicy> policy() {
    try {
      return read(POLICY_FILE, StoredPolicy.class).map(StoredPolicy::policy);
    } catch (AdminException e) {
      throw new AdminException(e.reason(), e.getMessage() + "; engram up --autoscale replaces it");
    }
  }

  public void turnOn(ScalingPolicy policy) {
    check(policy, files.read().settings());
    files.write(POLICY_FILE, new StoredPolicy(FORMAT, policy));
  }

  /** A change that has been decided is still completed. */
  public void turnOff() {
    try {
      if (Files.deleteIfExists(files.root().resolve(POLICY_FILE))) {
        DurableFiles.syncPath(files.root().resolve(ClusterDirectory.CLUSTER_FILE));
      }
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "can't write in " + files.root(), e);
    }
  }

  /** Returns null while autoscaling is off. */
  public @Nullable Status status() {
    return policy().map(policy -> new Status(policy, isSupervised(), events())).orElse(null);
  }

  private boolean isSupervised() {
    try (DirectoryLock lock = DirectoryLock.forAutoscaling(files.root())) {
      return lock == null;
    }
  }

  /** A damaged history is worth no failure. The next event replaces it. */
  List<ScalingEvent> events() {
    try {
      return read(EVENTS_FILE, StoredEvents.class).map(StoredEvents::events).orElse(List.of());
    } catch (AdminException _) {
      return List.of();
    }
  }

  void record(ScalingEvent event) {
    List<ScalingEvent> events = new ArrayList<>(events());
    events.add(event);
    int first = Math.max(0, events.size() - MAX_EVENTS);
    files.write(EVENTS_FILE, new StoredEvents(FORMAT, events.subList(first, events.size())));
  }

  private <T> Optional<T> read(String name, Class<T> type) {
    Path file = files.root().resolve(name);
    return Files.exists(file) ? Optional.of(ClusterDirectory.parse(file, type)) : Optional.empty();
  }
}
