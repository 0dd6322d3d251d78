/**
 * The times in a shard's log, whose clock may have been stepped. Start with {@link
 * io.engramdb.snapshot.time.LogTime}; the design is in {@code docs/internals/time.md}.
 */
@NullMarked
package io.engramdb.snapshot.time;

import org.jspecify.annotations.NullMarked;
