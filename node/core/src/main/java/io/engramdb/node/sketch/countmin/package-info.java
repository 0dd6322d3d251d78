/** Count-min sketches: the {@code CMS.*} commands. See {@code docs/internals/sketches.md}. */
@NullMarked
package io.engramdb.node.sketch.countmin;

import org.jspecify.annotations.NullMarked;
