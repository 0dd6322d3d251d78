package io.engramdb.node.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ShardClockTest {
  private static final long BEGIN_MS = 1_700_000_000_000L;
  private static final long STEP_NANOS = 37_000;

  /** The clocks of a machine whose monotonic one begins at zero. */
  private static final class Clocks implements ShardScheduler {
    private long nanos;
    private long wallNanos = TimeUnit.MILLISECONDS.toNanos(BEGIN_MS);

    void pass(long passedNanos) {
      nanos += passedNanos;
      wallNanos += passedNanos;
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public long wallMs() {
      return TimeUnit.NANOSECONDS.toMillis(wallNanos);
    }

    @Override
    public void execute(Runnable task) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void schedule(Runnable task, long delayMs) {
      throw new UnsupportedOperationException();
    }
  }

  private final Clocks machine = new Clocks();
  private final ShardClock clock = new ShardClock(machine);

  @Test
  void showsTheMillisecondThatClientsSee() {
    for (int i = 0; i < 100_000; i++) {
      machine.pass(STEP_NANOS);
      assertEquals(machine.wallMs(), clock.readMs());
    }
  }

  @Test
  void isNotHurriedByAWallClockThatIsSetForward() {
    machine.wallNanos += TimeUnit.HOURS.toNanos(1);
    machine.pass(TimeUnit.SECONDS.toNanos(10));
    assertEquals(BEGIN_MS + 11_000, clock.readMs());
  }

  @Test
  void slowsDownAndNeverGoesBackWhereTheWallClockIsSetBack() {
    machine.wallNanos -= TimeUnit.HOURS.toNanos(1);
    long last = clock.readMs();
    for (int i = 0; i < 1000; i++) {
      machine.pass(TimeUnit.MILLISECONDS.toNanos(1));
      long next = clock.readMs();
      assertTrue(next >= last);
      last = next;
    }
    assertEquals(BEGIN_MS + 900, last);
  }
}
