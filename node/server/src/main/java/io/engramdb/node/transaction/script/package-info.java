/** Runs scripts and functions across shards, on worker threads. */
@NullMarked
package io.engramdb.node.transaction.script;

import org.jspecify.annotations.NullMarked;
