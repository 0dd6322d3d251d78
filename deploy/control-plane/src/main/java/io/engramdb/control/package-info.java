/** Assembles the control plane. See docs/internals/control-plane.md. */
@NullMarked
package io.engramdb.control;

import org.jspecify.annotations.NullMarked;
