/**
 * Carries operations between regions. Start with {@link io.engramdb.node.region.link.Links}. {@code
 * LinkCommands} serves this region's log, and a {@code Link} pulls from a peer's. The design is in
 * {@code docs/internals/regions.md}.
 */
@NullMarked
package io.engramdb.node.region.link;

import org.jspecify.annotations.NullMarked;
