package io.engramdb.control.lifecycle;

import io.engramdb.control.api.Role;
import io.engramdb.control.model.AccessKey;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.User;
import io.engramdb.control.parameter.Parameters;
import io.engramdb.node.command.ServerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The users, live directives and allow list that a cluster must have.
 *
 * @param users null if the cluster keeps its own
 * @param allowList null if the cluster keeps its own; empty to admit everyone
 */
record Policy(
    @Nullable List<User> users, Map<String, String> directives, @Nullable List<String> allowList) {

  static Policy of(Cluster cluster, Resources resources) {
    Cluster.Options options = cluster.options();
    Map<String, String> directives = new TreeMap<>();
    if (options.parameterGroup() != null) {
      directives.putAll(
          Parameters.directives(resources.parameterGroups().get(options.parameterGroup())));
    }
    if (options.identity() != null) {
      directives.put(ServerIdentity.DIRECTIVE, options.identity());
    }
    List<String> allowList = options.securityGroups() == null ? null : ranges(cluster, resources);
    if (options.acl() == null) {
      return new Policy(null, directives, allowList);
    }
    List<String> tokenUsers = resources.tokenUsersOf(cluster);
    directives.put("iam-cluster-name", cluster.name());
    directives.put("iam-users", String.join(" ", tokenUsers));
    directives.put("iam-access-keys", tokenUsers.isEmpty() ? "" : administratorKeys(resources));
    // A directive of their own, so that an earlier release cannot take them for unrestricted keys.
    directives.put("iam-login-keys", loginKeys(cluster, tokenUsers, resources));
    return new Policy(resources.usersOf(cluster), directives, allowList);
  }

  private static List<String> ranges(Cluster cluster, Resources resources) {
    List<String> ranges =
        cluster.securityGroups().stream()
            .flatMap(id -> resources.securityGroups().get(id).cidrs().stream())
            .distinct()
            .toList();
    // An empty list would admit everyone, and groups without ranges must admit no other machine.
    return ranges.isEmpty() && !cluster.securityGroups().isEmpty() ? List.of("127.0.0.1") : ranges;
  }

  private static String administratorKeys(Resources resources) {
    return resources.accessKeys().all().stream()
        .filter(key -> key.role() == Role.ADMINISTRATOR)
        .map(key -> key.name() + ":" + key.secret())
        .collect(Collectors.joining(" "));
  }

  private static String loginKeys(Cluster cluster, List<String> tokenUsers, Resources resources) {
    List<String> keys = new ArrayList<>();
    for (AccessKey key : resources.accessKeys().all()) {
      List<String> users =
          key.loginsAt(cluster.name()).stream().filter(tokenUsers::contains).toList();
      if (!users.isEmpty()) {
        keys.add(key.name() + ":" + key.secret() + ":" + String.join(",", users));
      }
    }
    return String.join(" ", keys);
  }

  @Override
  public String toString() {
    return directives.keySet().toString();
  }
}
