package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Caller;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.security.AuditEvent;
import io.engramdb.node.security.AuditEvent.Outcome;
import io.engramdb.node.security.AuditTrail;
import io.engramdb.node.security.User;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adds one call of the admin API to the audit trail of the member that checks its caller. */
@NullMarked
final class AuditedCall {
  private final Caller caller;
  private final String method;
  private @Nullable AuditTrail trail;

  AuditedCall(Caller caller, String method) {
    this.caller = caller;
    this.method = method;
  }

  void authorize(AdminBackend member, Permission permission) {
    if (member instanceof ShardAdmin shard) {
      recordIn(shard.access().audit());
    }
    member.authorize(caller, permission);
  }

  void recordIn(AuditTrail memberTrail) {
    trail = memberTrail;
  }

  void succeeded() {
    record(Outcome.OK, "");
  }

  void failed(Reason reason) {
    boolean refused = reason == Reason.UNAUTHENTICATED || reason == Reason.PERMISSION_DENIED;
    record(refused ? Outcome.REFUSED : Outcome.FAILED, AuditEvent.word(reason));
  }

  private void record(Outcome outcome, String reason) {
    if (trail != null && trail.isOn()) {
      String user = caller.getUser().isEmpty() ? User.DEFAULT_NAME : caller.getUser();
      AuditEvent.Origin origin = new AuditEvent.Origin(trail.shownName(user), caller.getAddress());
      trail.record(new AuditEvent(AuditEvent.Kind.ADMIN_CALL, origin, method, "", outcome, reason));
    }
  }
}
