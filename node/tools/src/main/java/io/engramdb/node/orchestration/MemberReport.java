package io.engramdb.node.orchestration;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberStatus;
import org.jspecify.annotations.Nullable;

/**
 * What one member said about itself, or that it said nothing.
 *
 * @param role primary, replica, log-voter or snapshotter
 * @param state up, starting (its process runs but does not serve) or down
 * @param port client port; 0 for a log-only voter
 * @param pid null if no process runs
 * @param term Raft term it is in; -1 if unknown
 * @param commitIndex -1 if unknown
 * @param appliedIndex -1 if unknown or if it applies nothing
 * @param detail why it is not up
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MemberReport(
    String name,
    String zone,
    String role,
    String state,
    String host,
    int port,
    int logPort,
    @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Long pid,
    long term,
    long commitIndex,
    long appliedIndex,
    @Nullable String detail) {
  public static final String PRIMARY = "primary";
  public static final String REPLICA = "replica";
  public static final String LOG_VOTER = "log-voter";
  public static final String SNAPSHOTTER = "snapshotter";
  public static final String UP = "up";
  public static final String STARTING = "starting";
  public static final String DOWN = "down";

  @JsonIgnore
  public boolean isUp() {
    return state.equals(UP);
  }

  @JsonIgnore
  public boolean isPrimary() {
    return role.equals(PRIMARY);
  }

  /** The same member as a replica: one that still thinks it is primary while a later one is. */
  MemberReport asReplica() {
    return new MemberReport(
        name,
        zone,
        REPLICA,
        state,
        host,
        port,
        logPort,
        pid,
        term,
        commitIndex,
        appliedIndex,
        "believes it is primary of an earlier term");
  }

  static MemberReport of(ObservedMember member) {
    MemberInfo info = member.info();
    MemberStatus status = member.status();
    String role =
        switch (info.getRole()) {
          case LOG_VOTER -> LOG_VOTER;
          case SNAPSHOTTER -> SNAPSHOTTER;
          default -> member.primary() ? PRIMARY : REPLICA;
        };
    String notUp = status == null ? DOWN : STARTING;
    return new MemberReport(
        member.name(),
        info.getZone(),
        role,
        member.up() ? UP : notUp,
        info.getHost(),
        info.getClientPort(),
        info.getLogPort(),
        status == null ? null : status.getPid(),
        status == null ? -1 : status.getTerm(),
        status == null ? -1 : status.getCommitIndex(),
        member.appliedIndex(),
        member.detail().isEmpty() ? null : member.detail());
  }
}
