package io.engramdb.node.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ReceiveWindowsTest {
  private static final long DISTANT = MILLISECONDS.toNanos(60);
  private static final long NEAR = MILLISECONDS.toNanos(1) / 10;

  private long nanos;
  private long budgetBytes;
  private final ReceiveWindows windows = new ReceiveWindows(() -> budgetBytes, () -> nanos);
  private final List<Client> all = new ArrayList<>();

  private final class Client implements ReceiveWindows.Socket {
    private final long roundTripNanos;
    private final ReceiveWindows.Window window;
    private boolean large = true;

    Client(long roundTripNanos) {
      this.roundTripNanos = roundTripNanos;
      window = windows.ofClient(this);
      all.add(this);
    }

    @Override
    public void boundBuffer() {
      large = false;
    }

    @Override
    public void releaseBuffer() {
      large = true;
    }

    @Override
    public long roundTripNanos() {
      return roundTripNanos;
    }
  }

  private List<Client> connect(int count, long roundTripNanos) {
    return Stream.generate(() -> new Client(roundTripNanos)).limit(count).toList();
  }

  /** Each sends 2 MB/s for a second. */
  private void write(List<Client> writers) {
    for (int step = 0; step < 20; step++) {
      nanos += MILLISECONDS.toNanos(50);
      writers.forEach(each -> each.window.received(100_000));
    }
  }

  private long largeWindows() {
    return all.stream().filter(each -> each.large).count();
  }

  @Test
  void aDistantWriterGetsAndKeepsALargeWindowAmongOtherClients() {
    Client pooled = new Client(DISTANT);
    List<Client> near = connect(100, NEAR);
    assertFalse(pooled.large);
    write(near);
    write(List.of(pooled));
    connect(100, NEAR);
    write(near);
    assertTrue(pooled.large);
    assertEquals(8, largeWindows());
  }

  @Test
  void aNewClientStartsWithoutABoundBesideIdleOnes() {
    connect(100, NEAR);
    assertTrue(new Client(DISTANT).large);
    assertEquals(8, largeWindows());
  }

  @Test
  void theBudgetLimitsTheLargeWindowsOfManyWriters() {
    List<Client> writers = connect(100, DISTANT);
    write(writers);
    assertEquals(8, largeWindows());
    assertFalse(new Client(DISTANT).large);
    budgetBytes = 160 << 20;
    write(writers);
    assertEquals(20, largeWindows());
  }

  @Test
  void onlyABufferThatHasGrownAndShrunkMayDropData() {
    Client idle = new Client(NEAR);
    Client writer = new Client(NEAR);
    write(List.of(writer));
    assertFalse(writer.window.mayDropData());

    Client bounded = connect(100, NEAR).getFirst();
    write(List.of(writer, bounded));

    assertTrue(writer.window.mayDropData());
    assertFalse(idle.window.mayDropData());
    assertFalse(bounded.window.mayDropData());
    for (int second = 0; second < 16; second++) {
      write(List.of(writer));
    }
    assertFalse(writer.window.mayDropData(), "it has used up any earlier window");
  }

  @Test
  void aWindowIsFreeOnceItsWriterHasClosedOrRested() {
    List<Client> first = connect(8, DISTANT);
    write(first);
    List<Client> later = connect(2, DISTANT);
    first.getFirst().window.close();
    write(later);
    assertTrue(later.getFirst().large && !later.getLast().large);
    write(later);
    write(later);
    assertTrue(later.getLast().large);
  }
}
