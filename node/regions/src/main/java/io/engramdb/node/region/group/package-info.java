/**
 * The description of a cluster's group of regions, as its catalog holds it. Start with {@link
 * io.engramdb.node.region.group.RegionGroup}.
 */
@NullMarked
package io.engramdb.node.region.group;

import org.jspecify.annotations.NullMarked;
