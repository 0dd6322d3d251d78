/** Types that every package may use: byte strings, invariants, the memory budget. */
@NullMarked
package io.engramdb.node.base;

import org.jspecify.annotations.NullMarked;
