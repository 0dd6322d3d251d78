package io.engramdb.operator.controller;

import io.engramdb.node.config.ManagerLocks;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.MemberSettings;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what a control plane has set out of the operator's drift repair. Where the spec disagrees,
 * each would otherwise undo the other every few seconds.
 *
 * @param controlPlane null if the cluster has none
 */
@NullMarked
record Precedence(@Nullable ManagerLocks controlPlane) {

  static Precedence of(MemberClient client) {
    String locks =
        MemberSettings.readDirectives(client, Set.of(ManagerLocks.CONTROL_PLANE))
            .getOrDefault(ManagerLocks.CONTROL_PLANE, "");
    return new Precedence(ManagerLocks.parse(locks));
  }

  /** Returns the parameters that are left to the operator. */
  Map<String, String> parameters(Map<String, String> all) {
    Map<String, String> own = new TreeMap<>(all);
    if (controlPlane != null) {
      own.keySet().removeAll(controlPlane.parameters());
    }
    return own;
  }

  /** Returns the users and parameters that are left to the operator. */
  MemberSettings settings(MemberSettings all) {
    boolean hasAcl = controlPlane != null && controlPlane.allUsers();
    return new MemberSettings(hasAcl ? Map.of() : all.users(), parameters(all.directives()));
  }
}
