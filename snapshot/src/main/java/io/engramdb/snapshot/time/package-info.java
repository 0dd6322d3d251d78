/**
 * The times in a shard's log, whose clock may have been stepped. Start with {@link
 * io.engramdb.snapshot.time.LogTime}; the design is in {@code docs/internals/time.md}. {@link
 * io.engramdb.snapshot.time.RunningClock} is the clock of deadlines.
 */
@NullMarked
package io.engramdb.snapshot.time;

import org.jspecify.annotations.NullMarked;
