/** The shard that runs a transaction: its attempts, their retries, and the decision. */
@NullMarked
package io.engramdb.node.transaction.coordinator;

import org.jspecify.annotations.NullMarked;
