package io.engramdb.control.platform;

import io.engramdb.control.model.Cluster;
import io.engramdb.node.base.FlashSizing;
import io.engramdb.node.orchestration.Progress;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Where clusters run. Nothing else in the control plane knows of processes, ports or pods. */
public interface Platform {
  /**
   * A cluster that was created elsewhere.
   *
   * @param backupStore null if it has none
   * @param dataKeyFile null unless its disks are encrypted with a file of this machine
   */
  record Found(
      String location,
      Cluster.Address address,
      boolean tls,
      Cluster.Shape shape,
      @Nullable String backupStore,
      @Nullable Path dataKeyFile) {}

  /** Chooses the address of a new cluster. */
  Cluster.Address place(String name, @Nullable Integer port, Cluster.Shape shape);

  /** Refuses a shape for which there is not enough memory, or no ports. */
  void requireCapacity(Cluster cluster);

  /** Returns the memory that the data nodes of one cluster may need, or null for no limit. */
  default @Nullable Long memoryLimitBytes() {
    return null;
  }

  /** Returns what a data node counts towards that limit. */
  static long nodeMemoryBytes(long heapBytes, boolean tiered) {
    return heapBytes + (tiered ? FlashSizing.nativeBytes(heapBytes) : 0);
  }

  /** Describes a cluster that is to be adopted under this name. */
  Found inspect(String name, @Nullable String directory);

  /** Returns false for a cluster that was stored by a control plane with another platform. */
  boolean manages(Cluster cluster);

  /** Returns whether members and clients can read the control plane's files. */
  boolean sharesFiles();

  RegionLinks regionLinks(Progress progress);

  /** Returns a driver, without contacting the cluster. */
  ClusterDriver open(Cluster cluster, Progress progress);

  /** Identifies the build that new and upgraded members run. */
  String buildId();

  default void close() {}
}
