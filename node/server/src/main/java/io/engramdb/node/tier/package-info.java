/**
 * The flash tier's store on RocksDB, which no other package imports. Start with {@link
 * io.engramdb.node.tier.RocksColdStore}.
 */
@NullMarked
package io.engramdb.node.tier;

import org.jspecify.annotations.NullMarked;
