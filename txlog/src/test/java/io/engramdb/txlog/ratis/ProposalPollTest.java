package io.engramdb.txlog.ratis;

import static io.engramdb.txlog.ratis.ProposalPoll.WINDOW_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ProposalPollTest {
  private static final long STEP_NS = WINDOW_NS / 10;

  private long nowNs;
  private Runnable duringPause = () -> {};
  private final ProposalPoll poll =
      new ProposalPoll(
          () -> nowNs,
          () -> {
            nowNs += STEP_NS;
            duringPause.run();
          });

  private long waitAfter(long flushedIndex) {
    long before = nowNs;
    poll.afterWrite(flushedIndex);
    return nowNs - before;
  }

  @Test
  void pollsOnlyWhileProposalsFollowClosely() {
    poll.proposed(1);
    assertEquals(0, waitAfter(1));

    nowNs += STEP_NS;
    poll.proposed(2);
    duringPause = () -> poll.proposed(3);
    assertEquals(STEP_NS, waitAfter(2));

    duringPause = () -> {};
    assertEquals(WINDOW_NS, waitAfter(3));

    poll.proposed(4);
    assertEquals(0, waitAfter(4));
  }

  @Test
  void neverDelaysQueuedEntriesOrThoseOfAnotherLeader() {
    poll.proposed(1);
    assertEquals(0, waitAfter(1));
    poll.proposed(2);
    poll.proposed(3);
    assertEquals(0, waitAfter(2));
    assertEquals(0, waitAfter(4));
  }
}
