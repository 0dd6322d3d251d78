package io.engramdb.txlog.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;

/**
 * Passes a leader's snapshot notice to Ratis without exposing an outdated membership to elections.
 *
 * <p>Ratis adopts the membership in a notice even if the sender no longer leads. It also drops its
 * own membership first, without a lock. An election in that gap uses the membership that the member
 * began with: a founder may elect itself alone, and a member that joined closes its log.
 */
@NullMarked
final class SnapshotNoticeGuard {
  private SnapshotNoticeGuard() {}

  static InstallSnapshotReplyProto receive(RaftServer server, InstallSnapshotRequestProto notice)
      throws IOException {
    RaftServer.Division division =
        server.getDivision(RaftGroupId.valueOf(notice.getServerRequest().getRaftGroupId().getId()));
    DivisionInfo member = division.getInfo();
    while (true) {
      // Ratis starts elections and changes terms under this monitor.
      synchronized (division) {
        if (member.isFollower() && member.getCurrentTerm() <= notice.getLeaderTerm()) {
          return server.installSnapshot(notice);
        }
      }
      // A candidate or leader steps down here. That waits for threads that need the monitor.
      InstallSnapshotReplyProto reply =
          server.installSnapshot(
              notice.toBuilder().clearLastRaftConfigurationLogEntryProto().build());
      if (reply.getResult() == InstallSnapshotResult.NOT_LEADER) {
        return reply;
      }
      if (member.isListener()) {
        // It never stands for election.
        return server.installSnapshot(notice);
      }
    }
  }
}
