package io.engramdb.node.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RecentValueTest {
  private long nanos = Long.MAX_VALUE - 5;
  private int readings;
  private final RecentValue<Integer> value =
      new RecentValue<>(Duration.ofNanos(10), () -> ++readings, () -> nanos);

  @Test
  void aReadingIsReusedUntilItIsTooOld() {
    assertEquals(1, value.get());
    nanos += 9;
    assertEquals(1, value.get());
    nanos++;
    assertEquals(2, value.get());
  }

  @Test
  void aForcedReadingReplacesTheLast() {
    assertEquals(1, value.get());
    assertEquals(2, value.read());
    assertEquals(2, value.get());
  }
}
