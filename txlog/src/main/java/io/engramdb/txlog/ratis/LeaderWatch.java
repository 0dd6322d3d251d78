package io.engramdb.txlog.ratis;

import io.engramdb.txlog.wire.WireLoop;
import io.engramdb.txlog.wire.WireProbe;
import java.io.IOException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices at once that the leader's process has ended, where Ratis would wait for an election
 * time-out.
 *
 * <p>The kernel closes the connections of a process that ends, and refuses new ones to its port: a
 * follower that sees both stands for election without waiting. This is about speed alone. Elections
 * are safe at any time, and a new leader waits for the old one's lease whatever made it stand. A
 * leader that hangs, or whose machine or network is gone, closes and refuses nothing: that is what
 * the {@link SilenceTimer} is for. Control thread.
 */
final class LeaderWatch {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);

  private final WireLoop control;
  private final Candidacy candidacy;
  private final RaftServer server;
  private final MemberAddresses addresses;

  /** Watches over the leaders of the server's groups. */
  LeaderWatch(WireLoop control, Candidacy candidacy, RaftServer server, MemberAddresses addresses) {
    this.control = control;
    this.candidacy = candidacy;
    this.server = server;
    this.addresses = addresses;
  }

  /** A connection that this member had made to us has ended. */
  void closedBy(String member) {
    for (RaftGroupId group : server.getGroupIds()) {
      try {
        RaftServer.Division division = server.getDivision(group);
        if (follows(division, member)) {
          probe(division, member);
        }
      } catch (IOException e) {
        LOG.debug("no member of {} any more", group, e);
      }
    }
  }

  private static boolean follows(RaftServer.Division division, String leader) {
    RaftPeerId known = division.getInfo().getLeaderId();
    return division.getInfo().isFollower() && known != null && known.toString().equals(leader);
  }

  private void probe(RaftServer.Division division, String leader) {
    RaftPeer gone = division.getRaftConf().getPeer(RaftPeerId.valueOf(leader));
    if (gone == null) {
      return;
    }
    long term = division.getInfo().getCurrentTerm();
    WireProbe.ifRefused(
        control,
        addresses.of(Membership.member(gone)),
        () -> {
          LOG.info("{} is gone: its port refuses connections", leader);
          candidacy.leaderIsDead(division, term);
        });
  }
}
