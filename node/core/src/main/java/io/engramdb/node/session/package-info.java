/**
 * One client's logical state: which requests it may send, their order, and the replies that wait
 * for the log.
 *
 * <p>Knows no socket: bytes leave through {@link io.engramdb.node.session.Connection}, which {@code
 * net} implements. Start with {@link io.engramdb.node.session.Session}, then {@link
 * io.engramdb.node.session.ReplyQueue}.
 */
@NullMarked
package io.engramdb.node.session;

import org.jspecify.annotations.NullMarked;
