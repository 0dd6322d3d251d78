/**
 * Clusters of processes on this machine: their directory, ports, certificates and first data. Start
 * with {@link io.engramdb.node.orchestration.local.LocalCluster}.
 */
@NullMarked
package io.engramdb.node.orchestration.local;

import org.jspecify.annotations.NullMarked;
