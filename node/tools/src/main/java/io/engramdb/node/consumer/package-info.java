/**
 * The client of {@code CHANGES} that {@code engram changes} uses. Start with {@link
 * io.engramdb.node.consumer.ChangeClient}.
 */
@NullMarked
package io.engramdb.node.consumer;

import org.jspecify.annotations.NullMarked;
