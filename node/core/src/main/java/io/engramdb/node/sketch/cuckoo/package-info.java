/** Cuckoo filters: the {@code CF.*} commands. See {@code docs/internals/sketches.md}. */
@NullMarked
package io.engramdb.node.sketch.cuckoo;

import org.jspecify.annotations.NullMarked;
