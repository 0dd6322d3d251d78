/** A consumer of change capture that keeps a copy in another server. Start with {@code Mirror}. */
@NullMarked
package io.engramdb.it.changes;

import org.jspecify.annotations.NullMarked;
