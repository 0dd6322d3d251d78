/**
 * Compares the clocks of a shard's members, and corrects the shard's time. Start with {@link
 * io.engramdb.node.clock.ClockMonitor}; the design is in {@code docs/internals/time.md}.
 */
@NullMarked
package io.engramdb.node.clock;

import org.jspecify.annotations.NullMarked;
