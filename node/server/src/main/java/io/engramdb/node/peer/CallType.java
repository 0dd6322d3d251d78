package io.engramdb.node.peer;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import org.jspecify.annotations.NullMarked;

/**
 * A request to another node, and its reply.
 *
 * @param name identifies the type on the wire, so it must never change
 */
@NullMarked
public record CallType<Q extends MessageLite, R extends MessageLite>(
    String name, Parser<Q> requestParser, Parser<R> replyParser) {}
