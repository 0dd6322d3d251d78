package io.engramdb.node.search.live;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardScheduler;

/** What all indexes and queries of one shard share. Shard thread only. */
record LiveContext(
    FeatureShard shard,
    ShardScheduler scheduler,
    IndexThread thread,
    QueryPool pool,
    ReadRoles roles,
    ChangeRouter router) {

  Keyspaces keyspaces() {
    return shard.keyspaces();
  }

  /** Only the first database has indexes. */
  Keyspace database() {
    return shard.keyspaces().database(0);
  }

  MemoryBudget memory() {
    return shard.memory().budget();
  }
}
