/**
 * What a node does when regions join and leave its group, and the {@code REGIONS} commands with
 * which a tool leads those steps. {@link io.engramdb.node.region.membership.GroupFeature} stores
 * the group, and {@link io.engramdb.node.region.membership.Membership} acts on it.
 */
@NullMarked
package io.engramdb.node.region.membership;

import org.jspecify.annotations.NullMarked;
