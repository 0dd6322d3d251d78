package io.engramdb.control.lifecycle;

import static java.util.Objects.requireNonNull;

import io.engramdb.control.platform.ClusterDriver;
import io.engramdb.control.platform.Topology;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.security.PasswordHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The user that the control plane logs in as.
 *
 * @param isOwned whether the control plane has defined it, and may therefore restore it
 */
record ManagementUser(ServerAddress login, boolean isOwned) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  static ManagementUser of(ClusterDriver driver) {
    return new ManagementUser(driver.login(), driver.ownsLogin());
  }

  boolean hasName(String name) {
    return name.equals(login.user());
  }

  /** Takes the user's line of ACL LIST. */
  boolean isIntact(String line) {
    return line.replaceFirst(" (skip-)?sanitize-payload", "")
        .equals("user " + login.user() + " " + String.join(" ", rules()));
  }

  List<String> definition() {
    List<String> command =
        new ArrayList<>(List.of("ACL", "SETUSER", requireNonNull(login.user()), "reset"));
    command.addAll(rules());
    return command;
  }

  private List<String> rules() {
    String hash = PasswordHash.of(requireNonNull(login.password())).hex();
    return List.of("on", "#" + hash, "~*", "&*", "+@all");
  }

  /**
   * Defines the user again without a login. That works where an application has removed it from an
   * open cluster whose nodes do not restrict applications yet.
   */
  boolean restoreAsDefaultUser(Topology.Member node) {
    ServerAddress anonymous =
        new ServerAddress(node.address(), node.port(), login.tls(), login.authority(), null, null);
    try (MemberClient client = new MemberClient(anonymous, TIMEOUT)) {
      client.call(definition());
      return true;
    } catch (AdminException refused) {
      return false;
    }
  }
}
