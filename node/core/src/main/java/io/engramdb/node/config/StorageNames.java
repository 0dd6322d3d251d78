package io.engramdb.node.config;

import java.util.UUID;

/** How configured names appear in stored data, for nodes and for the tools that seed them. */
public final class StorageNames {
  /** Directory of the node's own snapshots within {@code dir}. */
  public static final String SNAPSHOT_DIRECTORY = "snapshots";

  /** The log's directory within {@code dir}. */
  public static final String LOG_DIRECTORY = "log";

  private StorageNames() {}

  /** The stored form of a {@code cluster-id} or {@code shard-id}: its first 32 digits. */
  public static UUID uuidOf(String hex) {
    return new UUID(
        Long.parseUnsignedLong(hex, 0, 16, 16), Long.parseUnsignedLong(hex, 16, 32, 16));
  }
}
