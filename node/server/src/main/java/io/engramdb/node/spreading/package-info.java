/**
 * Spreads primaries evenly over processes and zones, without a manager. Replicas send an {@code
 * Offer} to their primary, and primaries send a {@code Placement} to the other shards. Every
 * primary computes the same {@code SpreadingPlan} and carries out only its own move.
 *
 * <p>A move is an ordinary leadership transfer, so a stale view can cost a move but never data.
 */
@NullMarked
package io.engramdb.node.spreading;

import org.jspecify.annotations.NullMarked;
