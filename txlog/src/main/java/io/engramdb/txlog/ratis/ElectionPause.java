package io.engramdb.txlog.ratis;

import java.io.IOException;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a joining member from standing for election. The others count its vote as soon as they have
 * the new membership, which may be before it has that entry itself. If the leader failed then,
 * Ratis would let the member stand, find it missing from its own membership, and close its log. One
 * thread at a time.
 */
@NullMarked
final class ElectionPause {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionPause.class);

  private final RaftServer.Division division;
  private final ClientId client = ClientId.randomId();
  private long lastCallId;
  private boolean paused;

  ElectionPause(RaftServer.Division division) {
    this.division = division;
  }

  /** Returns whether the wanted state holds. Ratis cannot pause a member that is still dormant. */
  boolean set(boolean wanted) {
    if (paused != wanted && !DormantVoter.isDormant(division)) {
      RaftGroupId group = division.getMemberId().getGroupId();
      long call = ++lastCallId;
      var request =
          wanted
              ? LeaderElectionManagementRequest.newPause(client, division.getId(), group, call)
              : LeaderElectionManagementRequest.newResume(client, division.getId(), group, call);
      try {
        if (division.getRaftServer().leaderElectionManagement(request).isSuccess()) {
          paused = wanted;
        }
      } catch (IOException e) {
        LOG.debug("Cannot pause or resume elections", e);
      }
    }
    return paused == wanted;
  }
}
