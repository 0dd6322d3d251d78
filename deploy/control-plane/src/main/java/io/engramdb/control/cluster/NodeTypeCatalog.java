package io.engramdb.control.cluster;

import io.engramdb.control.platform.Platform;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The response of {@code DescribeNodeTypes}, from which a caller can tell whether a size fits.
 *
 * @param clusterMemoryLimitBytes what the data nodes of one cluster may need together
 */
@NullMarked
record NodeTypeCatalog(List<Entry> nodeTypes, @Nullable Long clusterMemoryLimitBytes) {
  /** A node counts with its heap, or with {@code tieredMemoryBytes} under data tiering. */
  record Entry(
      String name,
      long heapBytes,
      long dataBytes,
      long tieredDataBytes,
      long flashBytes,
      long tieredMemoryBytes) {}

  static NodeTypeCatalog of(NodeTypes types, Platform platform) {
    return new NodeTypeCatalog(
        types.all().stream().map(NodeTypeCatalog::entry).toList(), platform.memoryLimitBytes());
  }

  private static Entry entry(NodeTypes.NodeType type) {
    return new Entry(
        type.name(),
        type.heapBytes(),
        type.dataBytes(),
        type.tieredDataBytes(),
        type.flashBytes(),
        Platform.nodeMemoryBytes(type.heapBytes(), true));
  }
}
