/** Clusters on the user's own machines: a bundle for each host, and its installation. */
@NullMarked
package io.engramdb.node.orchestration.hosts;

import org.jspecify.annotations.NullMarked;
