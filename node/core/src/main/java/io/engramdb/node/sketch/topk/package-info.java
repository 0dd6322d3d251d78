/** Top-k lists: the {@code TOPK.*} commands. See {@code docs/internals/sketches.md}. */
@NullMarked
package io.engramdb.node.sketch.topk;

import org.jspecify.annotations.NullMarked;
