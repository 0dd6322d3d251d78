/**
 * What clients receive without asking: published messages, keyspace events, and invalidations of
 * keys that they have cached.
 *
 * <p>Start with {@link io.engramdb.node.pubsub.MessageHub}. Nothing here is in the log: a
 * subscriber that is not connected misses the message. But no message leaves before the writes that
 * its sender may have seen are durable. {@link io.engramdb.node.pubsub.Outbox} ensures this: it
 * ties each message to the record that it has to wait for.
 */
@NullMarked
package io.engramdb.node.pubsub;

import org.jspecify.annotations.NullMarked;
