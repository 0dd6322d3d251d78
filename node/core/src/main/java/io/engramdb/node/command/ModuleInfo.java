package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * The Redis module that a feature stands in for. Clients look for its name before they use its
 * commands.
 *
 * @param version as the module reports it: 80800 for 8.8.0
 * @param versionInRedis8 takes its place under the identity of Redis 8, which bundles the module
 */
@NullMarked
public record ModuleInfo(String name, int version, int versionInRedis8) {
  public ModuleInfo(String name, int version) {
    this(name, version, version);
  }

  /** See {@link ServerIdentity#hasRedis8Fields}. */
  public int shownVersion(boolean hasRedis8Fields) {
    return hasRedis8Fields ? versionInRedis8 : version;
  }
}
