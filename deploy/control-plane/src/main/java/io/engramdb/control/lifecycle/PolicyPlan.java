package io.engramdb.control.lifecycle;

import io.engramdb.control.model.AppliedPolicy;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.ParameterGroup;
import io.engramdb.control.model.PolicyChange;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.User;
import io.engramdb.control.parameter.Parameters;
import io.engramdb.node.config.ClusterParameters;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What one pass of the {@link PolicyWriter} works with, read in one transaction.
 *
 * @param policy without the directives that are left to applications
 * @param released the defaults of the directives that a parameter group no longer sets
 * @param goal what is in force once every node has the policy
 */
record PolicyPlan(
    Cluster cluster,
    @Nullable PolicyChange change,
    Policy policy,
    Map<String, String> released,
    AppliedPolicy goal) {
  static PolicyPlan of(Cluster cluster, Resources resources) {
    Policy policy = Policy.of(cluster, resources);
    Map<String, String> enforced = new TreeMap<>(policy.directives());
    Map<String, String> released = new TreeMap<>();
    List<String> fromGroup = null;
    if (cluster.options().parameterGroup() != null) {
      ParameterGroup group = resources.parameterGroups().get(cluster.options().parameterGroup());
      Map<String, String> open = Parameters.leftToApplications(group);
      enforced.keySet().removeAll(open.keySet());
      released.putAll(open);
      resources
          .appliedPolicies()
          .find(cluster.name())
          .map(AppliedPolicy::directives)
          .ifPresent(released.keySet()::retainAll);
      fromGroup =
          Parameters.directives(group).keySet().stream().filter(enforced::containsKey).toList();
    }
    return new PolicyPlan(
        cluster,
        resources.policyChanges().find(cluster.name()).orElse(null),
        new Policy(policy.users(), enforced, policy.allowList()),
        released,
        new AppliedPolicy(
            cluster.name(),
            cluster.options().acl(),
            resources.usersOf(cluster).stream().map(User::name).toList(),
            cluster.securityGroups(),
            fromGroup));
  }

  /** Returns the directives that may differ from their defaults while the pass is incomplete. */
  @Nullable List<String> directivesInDoubt() {
    return directivesAnd(released.keySet());
  }

  /** A node that was unreachable still has the released values that are not in the catalog. */
  @Nullable List<String> directivesOfMissedNodes() {
    Set<String> perNode = new TreeSet<>(released.keySet());
    perNode.removeIf(ClusterParameters::contains);
    return directivesAnd(perNode);
  }

  private @Nullable List<String> directivesAnd(Set<String> others) {
    if (goal.directives() == null) {
      return null;
    }
    Set<String> names = new TreeSet<>(goal.directives());
    names.addAll(others);
    return List.copyOf(names);
  }
}
