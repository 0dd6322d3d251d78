/**
 * The contract between a command and the server: the command's row in the table, what its handler
 * receives, how it replies, and how it records changes for the log.
 *
 * <p>May import {@code engine}. Start with {@link io.engramdb.node.command.CommandSpec} and {@link
 * io.engramdb.node.command.ExecutionContext}.
 */
@NullMarked
package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;
