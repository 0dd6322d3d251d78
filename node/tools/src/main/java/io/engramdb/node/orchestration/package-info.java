/**
 * Operations on a whole cluster, above all the {@link io.engramdb.node.orchestration.Reconciler}.
 * Each observes the cluster, decides, and makes idempotent calls, so it keeps no state and can be
 * repeated after a crash. Nothing here prints or knows local processes. Failures are {@link
 * io.engramdb.node.admin.AdminException}s.
 */
@NullMarked
package io.engramdb.node.orchestration;

import org.jspecify.annotations.NullMarked;
