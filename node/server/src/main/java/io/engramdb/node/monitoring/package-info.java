/**
 * A member's metrics and health pages, and the watchdog that detects a stalled shard thread. Start
 * with {@link io.engramdb.node.monitoring.MonitoringPages}.
 */
@NullMarked
package io.engramdb.node.monitoring;

import org.jspecify.annotations.NullMarked;
