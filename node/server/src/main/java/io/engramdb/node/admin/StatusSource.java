package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.metrics.MetricSource;

/**
 * A source of INFO and metrics that also fills in its part of the member's status, which the
 * reconciler and the tools read. Shard thread only.
 */
public interface StatusSource extends MetricSource {

  void describe(MemberStatus.Builder status);
}
