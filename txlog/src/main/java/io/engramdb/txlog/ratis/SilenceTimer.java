package io.engramdb.txlog.ratis;

import io.engramdb.txlog.wire.WireLoop;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.NullMarked;

/**
 * Starts a {@link Candidacy} as soon as the leader has been silent for too long. Ratis checks only
 * after sleeping for a whole timeout, which can double the wait. Runs on the control thread.
 */
@NullMarked
final class SilenceTimer {
  private final WireLoop control;
  private final ElectionTimes times;
  private final Candidacy candidacy;
  private final LeaderSilence silence;
  private volatile long lastContactNs = System.nanoTime();
  private boolean reported;

  SilenceTimer(WireLoop control, ElectionTimes times, Candidacy candidacy) {
    this.control = control;
    this.times = times;
    this.candidacy = candidacy;
    silence = new LeaderSilence(times);
  }

  /** Any thread. */
  void start(RaftServer.Division division) {
    control.execute(() -> checkIn(division, 0));
  }

  /** Ratis has answered a heartbeat or an append. Any thread. */
  void answered(AppendEntriesReplyProto reply) {
    if (reply.getResult() != AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
      lastContactNs = System.nanoTime();
    }
  }

  private void checkIn(RaftServer.Division division, long delayNs) {
    long dueNs = System.nanoTime() + delayNs;
    var _ = control.schedule(() -> check(division, dueNs), delayNs, TimeUnit.NANOSECONDS);
  }

  private void check(RaftServer.Division division, long dueNs) {
    DivisionInfo member = division.getInfo();
    long term = member.getCurrentTerm();
    if (!member.isFollower() || member.getLeaderId() == null) {
      reported = false;
      checkIn(division, TimeUnit.MILLISECONDS.toNanos(times.silenceMs() / 2));
      return;
    }
    long contactNs = lastContactNs;
    long nowNs = System.nanoTime();
    long remainingNs = silence.remainingNs(term, contactNs, nowNs, nowNs - dueNs);
    if (remainingNs <= 0 && !reported) {
      candidacy.leaderIsSilent(division, term, () -> lastContactNs == contactNs);
    }
    reported = remainingNs <= 0;
    long intervalNs = TimeUnit.MILLISECONDS.toNanos(times.heartbeatMs());
    checkIn(division, reported ? intervalNs : Math.min(intervalNs, remainingNs));
  }
}
