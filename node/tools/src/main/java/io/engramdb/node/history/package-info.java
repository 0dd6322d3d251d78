/**
 * The past of one key, read from the log archive: {@code engram history} and {@code engram get}.
 * Start with {@link io.engramdb.node.history.KeyHistory} and {@link
 * io.engramdb.node.history.PastValue}.
 */
@NullMarked
package io.engramdb.node.history;

import org.jspecify.annotations.NullMarked;
