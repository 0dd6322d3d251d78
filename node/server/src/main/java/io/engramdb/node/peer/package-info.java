/**
 * Messages between nodes that are not in the log. Start with {@link
 * io.engramdb.node.peer.MessageRouter}, which carries typed messages and calls on a lane. Published
 * messages, failure detection, client addresses and topology reports build on the same lanes.
 */
@NullMarked
package io.engramdb.node.peer;

import org.jspecify.annotations.NullMarked;
