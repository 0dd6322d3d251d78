/**
 * Discovery for Redis Sentinel clients. It reports the primary that Raft has elected, and neither
 * monitors nor elects anything. Shard thread only.
 */
@NullMarked
package io.engramdb.node.sentinel;

import org.jspecify.annotations.NullMarked;
