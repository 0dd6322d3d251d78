/** Decides which writes a concurrent one has replaced or voided, and keeps the recent ones. */
@NullMarked
package io.engramdb.node.region.conflict;

import org.jspecify.annotations.NullMarked;
