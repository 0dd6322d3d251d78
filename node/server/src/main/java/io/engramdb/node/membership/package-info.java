/**
 * Adds and removes the members of a shard and removes shards, for the admin API and the ENGRAM
 * command alike. The consensus rules are in {@link io.engramdb.txlog.api.LogMembership}. {@code
 * docs/internals/membership.md} describes the design.
 */
@NullMarked
package io.engramdb.node.membership;

import org.jspecify.annotations.NullMarked;
