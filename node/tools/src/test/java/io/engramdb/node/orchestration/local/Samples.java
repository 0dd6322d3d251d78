package io.engramdb.node.orchestration.local;

/** Settings that tests start from. */
public final class Samples {
  private Samples() {}

  public static ClusterSettings settings(int replicas) {
    return settings(replicas, false);
  }

  static ClusterSettings withSnapshotter(int replicas) {
    return settings(replicas, true);
  }

  private static ClusterSettings settings(int replicas, boolean snapshotter) {
    return settings(1, replicas, snapshotter);
  }

  public static ClusterSettings settings(int shards, int replicas, boolean snapshotter) {
    return ClusterSettings.builder()
        .metricsPort(9121)
        .shards(shards)
        .replicas(replicas)
        .tls(true)
        .user("shop")
        .password("sesame")
        .heap("512m")
        .snapshotter(snapshotter)
        .build();
  }
}
