package io.engramdb.txlog.ratis;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.jspecify.annotations.NullMarked;

/**
 * The intervals that follow from the range of the election timeout: 50, 350 and 100 ms by default.
 *
 * @param heartbeatMs the longest that a leader sends a follower nothing
 * @param silenceMs after which a follower suspects its leader. It includes one heartbeat interval,
 *     so a pause below the minimum timeout causes no election
 * @param turnMs by which each further follower stands later
 */
@NullMarked
record ElectionTimes(long heartbeatMs, long silenceMs, long turnMs) {
  private static final int HEARTBEATS_PER_TIMEOUT = 6;
  private static final int TURNS_PER_RANGE = 3;

  static ElectionTimes of(RaftProperties properties) {
    return of(
        Rpc.timeoutMin(properties).toLong(TimeUnit.MILLISECONDS),
        Rpc.timeoutMax(properties).toLong(TimeUnit.MILLISECONDS));
  }

  static ElectionTimes of(long minTimeoutMs, long maxTimeoutMs) {
    long heartbeatMs = Math.max(1, minTimeoutMs / HEARTBEATS_PER_TIMEOUT);
    long turnMs = Math.max(heartbeatMs, (maxTimeoutMs - minTimeoutMs) / TURNS_PER_RANGE);
    return new ElectionTimes(heartbeatMs, minTimeoutMs + heartbeatMs, turnMs);
  }
}
