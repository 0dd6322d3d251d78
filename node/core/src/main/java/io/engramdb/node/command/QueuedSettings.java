package io.engramdb.node.command;

import io.engramdb.node.base.Bytes;
import org.jspecify.annotations.NullMarked;

/** The settings of a connection that a transaction across shards can change and still recover. */
@NullMarked
public record QueuedSettings(int database, Bytes name, Bytes libraryName, Bytes libraryVersion) {
  public static QueuedSettings of(ClientState client) {
    return new QueuedSettings(
        client.database, client.name, client.libraryName, client.libraryVersion);
  }

  /** Whether a command that changes the connection changes only these settings. */
  public static boolean cover(CommandSpec spec) {
    return spec.isSelect()
        || (spec.has(CommandFlag.KEEPS_BEHAVIOR) && !spec.has(CommandFlag.ADMIN));
  }

  public void applyTo(ClientState client) {
    client.database = database;
    client.name = name;
    client.libraryName = libraryName;
    client.libraryVersion = libraryVersion;
  }
}
