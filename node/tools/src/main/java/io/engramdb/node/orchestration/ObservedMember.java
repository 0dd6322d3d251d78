package io.engramdb.node.orchestration;

import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.config.MemberSetting.HostPort;
import org.jspecify.annotations.Nullable;

/**
 * A member at one moment.
 *
 * @param status its own answer; null if it gave none, in which case another member's view counts
 * @param detail why it is not up or gave no answer; otherwise empty
 */
public record ObservedMember(
    MemberInfo info, @Nullable MemberStatus status, boolean up, boolean primary, String detail) {

  /** Returns the name, or the address if no member of its shard has answered. */
  public String name() {
    return info.getName().isEmpty()
        ? new HostPort(info.getHost(), info.getClientPort()).toString()
        : info.getName();
  }

  public long appliedIndex() {
    return status == null ? -1 : status.getAppliedIndex();
  }

  /** Returns its status, or an empty one. */
  public MemberStatus answer() {
    return status == null ? MemberStatus.getDefaultInstance() : status;
  }
}
