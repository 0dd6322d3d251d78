package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * Where a member's admin API listens.
 *
 * @param host empty for the member's own host
 */
@NullMarked
public record AdminAddress(String host, int port, boolean tls) {}
