package io.engramdb.control.lifecycle;

import io.engramdb.control.model.Cluster;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.security.PasswordHash;
import java.util.List;

/**
 * The user that the console changes data as. It may do everything, but is not the manager, so the
 * nodes restrict it like any application. The console defines it on first use.
 */
public record ConsoleUser(ServerAddress login) {
  public static final String NAME = "engram_console";

  /** Derives the password from two secrets that the control plane already keeps. */
  public static ConsoleUser of(Cluster cluster, ServerAddress manager) {
    String password = PasswordHash.of(NAME + " " + cluster.id() + " " + manager.password()).hex();
    return new ConsoleUser(
        new ServerAddress(
            manager.host(), manager.port(), manager.tls(), manager.authority(), NAME, password));
  }

  public List<String> definition() {
    return new ManagementUser(login, true).definition();
  }

  /** Takes a line of ACL LIST. */
  boolean isIntact(String line) {
    return new ManagementUser(login, true).isIntact(line);
  }
}
