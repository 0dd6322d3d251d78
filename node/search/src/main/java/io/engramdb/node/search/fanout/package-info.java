/**
 * Collects one part of a command from each shard. Start with {@link
 * io.engramdb.node.search.fanout.Gather}, which decides whom to ask until the parts cover every
 * slot exactly once. {@code PartCall} and {@link io.engramdb.node.search.fanout.PartServer} are the
 * two ends of one request. Everything here runs on the shard thread.
 */
@NullMarked
package io.engramdb.node.search.fanout;

import org.jspecify.annotations.NullMarked;
