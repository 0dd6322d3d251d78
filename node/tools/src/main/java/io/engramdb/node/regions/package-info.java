/**
 * Adds regions to a group, removes and compares them, with the {@code REGIONS} commands of their
 * clusters. It keeps no state of its own. Start with {@link io.engramdb.node.regions.RegionAdmin}.
 */
@NullMarked
package io.engramdb.node.regions;

import org.jspecify.annotations.NullMarked;
