package io.engramdb.node.shard;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a node of a region tells the admin API.
 *
 * @param links empty unless the node is a primary with slots
 * @param lostKeys keys that lack writes of other regions, because their log is gone
 * @param keepsLog whether the shard is drained, but has the only copy of a log that regions need
 */
@NullMarked
public record RegionHealth(List<Link> links, long lostKeys, boolean keepsLog) {

  /** The link from one peer, as in {@code INFO regions}. */
  public record Link(String peer, String state, String reason, long lagMs, long skewMs) {}
}
