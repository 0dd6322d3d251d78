/** What a shard stores about transactions across shards, for the packages that only read it. */
@NullMarked
package io.engramdb.node.transaction.records;

import org.jspecify.annotations.NullMarked;
