package io.engramdb.control.lifecycle;

import io.engramdb.control.model.PolicyChange;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.User;
import io.engramdb.control.parameter.Parameters;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.user.AccessStrings;
import io.engramdb.node.orchestration.MemberClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Writes a cluster's policy to its nodes. The catalog keeps users and most directives. The others
 * belong to one process, so each new process gets the directives too.
 */
final class PolicyWriter {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Resources resources;
  private final ClusterHandle handle;
  private final Set<String> configured = new HashSet<>();
  private boolean usersWritten;

  PolicyWriter(Resources resources, ClusterHandle handle) {
    this.resources = resources;
    this.handle = handle;
  }

  synchronized void apply(String clusterName) throws IOException {
    Optional<PolicyChange> change = resources.policyChanges().find(clusterName);
    if (change.isPresent()) {
      configured.clear();
      usersWritten = false;
    }
    List<Topology.Member> members = handle.topology().members();
    configured.retainAll(members.stream().map(PolicyWriter::process).toList());
    List<Topology.Member> fresh =
        members.stream()
            .filter(
                member ->
                    member.isDataNode() && member.online() && !configured.contains(process(member)))
            .toList();
    if (usersWritten && fresh.isEmpty()) {
      return;
    }
    Policy policy =
        resources
            .store()
            .transaction(() -> Policy.of(resources.clusters().get(clusterName), resources));
    List<List<String>> settings = new ArrayList<>();
    if (policy.allowList() != null && !handle.driver().filterClients(policy.allowList())) {
      // A command of its own, so that a refused directive cannot leave open access without it.
      settings.add(configSet(Map.of("client-allow-list", String.join(" ", policy.allowList()))));
    }
    if (!settings.isEmpty() || !policy.directives().isEmpty()) {
      write(settings, policy, fresh);
    }
    fresh.forEach(member -> configured.add(process(member)));
    usersWritten = true;
    resources
        .store()
        .atomically(
            () -> {
              if (resources.policyChanges().find(clusterName).equals(change)) {
                resources.policyChanges().delete(clusterName);
              }
            });
  }

  private static List<String> configSet(Map<String, String> directives) {
    List<String> command = new ArrayList<>(List.of("CONFIG", "SET"));
    directives.forEach((name, value) -> Collections.addAll(command, name, value));
    return command;
  }

  private void write(List<List<String>> settings, Policy policy, List<Topology.Member> nodes)
      throws IOException {
    List<User> users = policy.users();
    if (nodes.isEmpty()) {
      throw new IOException("no data node is online");
    }
    for (Topology.Member node : nodes) {
      try (MemberClient client = handle.connect(node, TIMEOUT)) {
        if (!"active".equals(client.info("catalog").get("catalog_state"))) {
          throw new IOException("the catalog is not active yet");
        }
        List<List<String>> commands = new ArrayList<>(settings);
        Map<String, String> directives = new TreeMap<>(policy.directives());
        directives
            .keySet()
            .removeIf(
                name -> Parameters.NEWER_DIRECTIVES.contains(name) && !client.hasDirective(name));
        if (!directives.isEmpty()) {
          commands.add(configSet(directives));
        }
        if (!usersWritten && users != null) {
          commands.addAll(userCommands(client, users));
        }
        client.changeCatalog(commands);
        usersWritten = true;
      }
    }
  }

  private List<List<String>> userCommands(MemberClient client, List<User> users) {
    String manager = handle.driver().login().user();
    List<List<String>> commands = new ArrayList<>();
    for (String name : client.userNames()) {
      if (!name.equals(manager) && users.stream().noneMatch(user -> user.name().equals(name))) {
        commands.add(MemberClient.revocation(name));
      }
    }
    users.stream()
        .filter(user -> !user.name().equals(manager))
        .map(PolicyWriter::setUser)
        .forEach(commands::add);
    return commands;
  }

  private static List<String> setUser(User user) {
    List<String> command = new ArrayList<>(List.of("ACL", "SETUSER", user.name(), "reset"));
    command.addAll(AccessStrings.rules(user.accessString()));
    user.passwordHashes().forEach(hash -> command.add("#" + hash));
    if (user.authentication() == User.Authentication.NO_PASSWORD) {
      command.add("nopass");
    }
    return command;
  }

  private static String process(Topology.Member member) {
    return member.name() + "/" + member.processId();
  }
}
