package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.TxLogConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;

class RatisOptionsTest {
  @Test
  void aPauseEndsLeadershipButNeverClosesTheLog() {
    Path unused = Path.of("unused");
    UUID id = UUID.randomUUID();
    List<Member> members = List.of(new Member("a", "127.0.0.1", 7100, Member.Role.DATA));
    RaftProperties properties =
        RatisOptions.of(
            new TxLogConfig(id, id, "a", members, unused, true, 300, 600, null), unused, unused);

    TimeDuration stepDown = RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(properties);
    assertTrue(TimeDuration.valueOf(2, TimeUnit.SECONDS).compareTo(stepDown) > 0);
    // Ratis measures a pause in nanoseconds, so the threshold must not overflow in that unit.
    TimeDuration decade = TimeDuration.valueOf(TimeUnit.DAYS.toNanos(3650), TimeUnit.NANOSECONDS);
    assertTrue(decade.compareTo(RaftServerConfigKeys.closeThreshold(properties)) < 0);
  }
}
