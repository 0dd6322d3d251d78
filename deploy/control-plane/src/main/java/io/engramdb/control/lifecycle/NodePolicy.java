package io.engramdb.control.lifecycle;

import static io.engramdb.node.orchestration.MemberClient.configSet;

import io.engramdb.control.model.User;
import io.engramdb.control.parameter.Parameters;
import io.engramdb.control.user.AccessStrings;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.command.ServerIdentity;
import io.engramdb.node.config.ClusterParameters;
import io.engramdb.node.config.ManagerLocks;
import io.engramdb.node.config.OidcParameters;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.MemberSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a policy on one node.
 *
 * @param allowList null if the node's own list is not managed
 */
record NodePolicy(PolicyPlan plan, @Nullable List<String> allowList, ManagementUser manager) {
  static final String ALLOW_LIST = "client-allow-list";

  /** What applications may not change. An adopted cluster's applications may share its login. */
  private ManagerLocks locks() {
    return new ManagerLocks(
        Objects.requireNonNullElse(manager.login().user(), "default"),
        plan.cluster().site().adoptedFrom() != null,
        plan.policy().users() != null,
        Set.of(),
        Set.copyOf(Objects.requireNonNullElse(plan.goal().directives(), List.of())));
  }

  /** Lifts the restrictions of applications, and removes the console's user. */
  static void unlock(MemberClient client) {
    if (client.hasDirective(ManagerLocks.CONTROL_PLANE)) {
      client.call(configSet(Map.of(ManagerLocks.CONTROL_PLANE, "")));
    }
    if (client.call("ACL", "GETUSER", ConsoleUser.NAME) != null) {
      client.call(MemberClient.revocation(ConsoleUser.NAME));
    }
  }

  MemberSettings read(MemberClient client) {
    Set<String> names = new TreeSet<>(plan.policy().directives().keySet());
    names.add(ManagerLocks.CONTROL_PLANE);
    if (allowList != null) {
      names.add(ALLOW_LIST);
    }
    MemberSettings settings =
        MemberSettings.read(
            client,
            user -> plan.policy().users() != null && (manager.isOwned() || !manager.hasName(user)),
            names);
    // Any other definition of the console's user is drift, and is revoked.
    Map<String, String> users = new TreeMap<>(settings.users());
    users.values().removeIf(ConsoleUser.of(plan.cluster(), manager.login())::isIntact);
    return new MemberSettings(users, settings.directives());
  }

  /** Whether a primary that is seen for the first time should have had a setting already. */
  boolean isExpected(String setting, boolean firstPass) {
    if (plan.change() != null || !plan.cluster().isIdle()) {
      return false;
    }
    // A new process or release lacks other directives anyway.
    List<String> fromGroup = Objects.requireNonNullElse(plan.goal().directives(), List.of());
    return setting.startsWith(MemberSettings.user(""))
        || Stream.concat(fromGroup.stream(), Stream.of(ALLOW_LIST))
            .filter(name -> firstPass || ClusterParameters.contains(name))
            .anyMatch(name -> MemberSettings.parameter(name).equals(setting));
  }

  void write(MemberClient client, MemberSettings present) {
    List<List<String>> commands = new ArrayList<>();
    if (client.hasDirective(ManagerLocks.CONTROL_PLANE)) {
      commands.add(configSet(Map.of(ManagerLocks.CONTROL_PLANE, locks().text())));
    }
    if (allowList != null) {
      // A command of its own, so that a refused directive cannot leave open access without it.
      commands.add(configSet(Map.of(ALLOW_LIST, String.join(" ", allowList))));
    }
    Map<String, String> directives = new TreeMap<>(plan.released());
    directives.putAll(plan.policy().directives());
    directives
        .keySet()
        .removeIf(name -> Parameters.NEWER_DIRECTIVES.contains(name) && !client.hasDirective(name));
    String identity = directives.remove(ServerIdentity.DIRECTIVE);
    if (identity != null) {
      // A command of its own, because it is refused until an upgrade is complete.
      commands.add(configSet(Map.of(ServerIdentity.DIRECTIVE, identity)));
    }
    // The same holds for these.
    Map<String, String> oidc = new TreeMap<>(directives);
    oidc.keySet().retainAll(OidcParameters.CLUSTER_WIDE);
    directives.keySet().removeAll(oidc.keySet());
    Stream.of(directives, oidc)
        .filter(values -> !values.isEmpty())
        .forEach(values -> commands.add(configSet(values)));
    List<User> users = plan.policy().users();
    if (users != null) {
      commands.addAll(userCommands(present, users));
    }
    if (commands.isEmpty()) {
      return;
    }
    if (!client.status().getCatalog().getActive()) {
      throw new AdminException(Reason.UNAVAILABLE, "the catalog is not active yet");
    }
    client.changeCatalog(commands);
  }

  private List<List<String>> userCommands(MemberSettings present, List<User> users) {
    List<List<String>> commands = new ArrayList<>();
    present
        .users()
        .forEach(
            (name, line) -> {
              if (manager.hasName(name)) {
                if (!manager.isIntact(line)) {
                  commands.add(manager.definition());
                }
              } else if (users.stream().noneMatch(user -> user.name().equals(name))) {
                commands.add(MemberClient.revocation(name));
              }
            });
    users.stream()
        .filter(user -> !manager.hasName(user.name()))
        .map(NodePolicy::setUser)
        .forEach(commands::add);
    return commands;
  }

  private static List<String> setUser(User user) {
    List<String> rules = new ArrayList<>(AccessStrings.rules(user.accessString()));
    user.passwordHashes().forEach(hash -> rules.add("#" + hash));
    if (user.authentication() == User.Authentication.NO_PASSWORD) {
      rules.add("nopass");
    }
    return MemberClient.definition(user.name(), rules.stream());
  }
}
