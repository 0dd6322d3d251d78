/** T-digests: the {@code TDIGEST.*} commands. See {@code docs/internals/sketches.md}. */
@NullMarked
package io.engramdb.node.sketch.tdigest;

import org.jspecify.annotations.NullMarked;
