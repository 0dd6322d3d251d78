package io.engramdb.control.model;

import io.engramdb.control.store.Named;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The policy that a cluster's nodes have confirmed last. The API reports it while a {@link
 * PolicyChange} is pending.
 *
 * @param name the cluster's name
 * @param acl null while an adopted cluster has its own users
 * @param directives those that a parameter group may have moved from their defaults; null if any
 */
public record AppliedPolicy(
    String name,
    @Nullable String acl,
    List<String> userNames,
    List<String> securityGroups,
    @Nullable List<String> directives)
    implements Named {
  public static AppliedPolicy none(String clusterName) {
    return new AppliedPolicy(clusterName, null, List.of(), List.of(), null);
  }

  public AppliedPolicy withDirectives(@Nullable List<String> names) {
    return new AppliedPolicy(name, acl, userNames, securityGroups, names);
  }

  public AppliedPolicy withSecurityGroups(List<String> ids) {
    return new AppliedPolicy(name, acl, userNames, ids, directives);
  }
}
