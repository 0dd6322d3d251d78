package io.engramdb.node.peer;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import org.jspecify.annotations.NullMarked;

/**
 * A one-way message between nodes.
 *
 * @param name identifies the type on the wire, so it must never change
 * @param parser reads the payload, such as {@code BarrierQuery.parser()}
 */
@NullMarked
public record MessageType<M extends MessageLite>(String name, Parser<M> parser) {}
