package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * The Redis module that a feature stands in for. Clients look for its name before they use its
 * commands.
 *
 * @param version as the module reports it: 80800 for 8.8.0
 */
@NullMarked
public record ModuleInfo(String name, int version) {}
