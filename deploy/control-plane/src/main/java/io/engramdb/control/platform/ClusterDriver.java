package io.engramdb.control.platform;

import io.engramdb.control.model.Cluster;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.restore.RestoreRequest;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The reconciler of one cluster. Calls block, fail with {@code AdminException}, and may be repeated
 * after a crash.
 */
public interface ClusterDriver {
  /** The state of an allow list. */
  enum ClientFilter {
    /** The platform leaves it to the nodes. */
    ON_NODES,
    DIFFERENT,
    PENDING,
    IN_FORCE
  }

  boolean exists();

  /** Stores the desired state. The seed must stay readable until the cluster has started. */
  void create(Cluster cluster, @Nullable RestoreRequest seed) throws IOException;

  /** Starts the members that do not run, and waits until the cluster serves. */
  void start();

  /** Fails as {@link #update} would, but changes nothing. */
  void check(Cluster cluster);

  /** Refuses, with an {@code ApiException}, an ACL or parameter group that cannot take effect. */
  void checkPolicy(Cluster.Options options);

  /** Compares the platform's own filter with these ranges. None means anywhere. */
  default ClientFilter clientFilter(List<String> ranges) {
    return ClientFilter.ON_NODES;
  }

  /** Replaces a filter that is {@link ClientFilter#DIFFERENT}. */
  default void filterClients(List<String> ranges) {}

  /** Stores the cluster's shape as the desired state. */
  void update(Cluster cluster);

  /** Works until the cluster has the desired state. */
  void reconcile();

  /** Returns whether no change of the desired state, by whichever tool, is unfinished. */
  boolean isConverged();

  /** Makes the next {@link #reconcile} restart every member, where it would not notice the need. */
  default void requestRestart() {}

  /**
   * Returns the desired shape, which other tools can change too, in place of the one last known.
   */
  Cluster.Shape shape(Cluster.Shape known);

  /** Names another autoscaler that decides the number of shards, if there is one. */
  Optional<String> otherAutoscaler();

  /** Makes one pass that restarts crashed members and replaces lost ones. */
  void heal();

  /** Returns whether a member runs another build than the platform's. */
  boolean isOutdated();

  void upgrade();

  /**
   * Stores the key file as the members' data key. Returns whether they have to restart for it, in
   * which case {@link #reconcile} must follow.
   */
  boolean useDataKey(Path file);

  Topology observe();

  /** Connects to the members' admin API, which reports more. The caller closes the connection. */
  ClusterAccess connect();

  /** Returns the end of a member's log: at most these bytes, and possibly only these lines. */
  String logTail(String member, int lines, int maxBytes) throws IOException;

  void failover(String primary);

  void backup(StoreUrl store);

  /** Archives the tail of the log. */
  void archive();

  /** Pauses writes, takes a snapshot and stops. */
  void stopWithSnapshot(StoreUrl store);

  void stop();

  /** Stops the members and deletes their data, unless the cluster was adopted. */
  void destroy() throws IOException;

  /** Returns the cluster's endpoint with the management user. */
  ServerAddress login();

  /** Returns whether the control plane itself has defined the management user. */
  default boolean ownsLogin() {
    return false;
  }
}
