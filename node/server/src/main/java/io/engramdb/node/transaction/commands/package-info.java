/** Turns the requests of clients into a coordinator's jobs, and commands into steps on shards. */
@NullMarked
package io.engramdb.node.transaction.commands;

import org.jspecify.annotations.NullMarked;
