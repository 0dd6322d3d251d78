package io.engramdb.control.model;

import java.util.List;
import java.util.Optional;

/** Answers what the nodes still enforce while changes of their policy are pending. */
public record InForce(Resources resources) {
  /** Returns nothing unless a change is pending and the previous policy is known. */
  public Optional<AppliedPolicy> superseded(String clusterName) {
    return resources.isPolicyPending(clusterName)
        ? resources.appliedPolicies().find(clusterName)
        : Optional.empty();
  }

  public List<AppliedPolicy> superseded() {
    return resources.policyChanges().all().stream()
        .flatMap(change -> superseded(change.name()).stream())
        .toList();
  }

  /** Returns the clusters with a pending change on which the user may still log in. */
  public List<String> clustersWithUser(String userName) {
    return superseded().stream()
        .filter(policy -> policy.userNames().contains(userName))
        .map(AppliedPolicy::name)
        .toList();
  }
}
