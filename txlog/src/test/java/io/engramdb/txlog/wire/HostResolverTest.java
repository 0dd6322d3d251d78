package io.engramdb.txlog.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.txlog.ratis.RatisLogCluster;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
@Timeout(60)
class HostResolverTest {
  private static final InetAddress FIRST = InetAddress.ofLiteral("127.0.0.2");
  private static final InetAddress SECOND = InetAddress.ofLiteral("127.0.0.3");

  private final Map<String, InetAddress> records = new ConcurrentHashMap<>();
  private final Semaphore answers = new Semaphore(1_000_000);
  private final HostResolver resolver = new HostResolver(this::find);

  private List<InetAddress> find(String host) throws UnknownHostException {
    answers.acquireUninterruptibly();
    InetAddress address = records.get(host);
    if (address == null) {
      throw new UnknownHostException(host);
    }
    return List.of(address);
  }

  @Test
  void aNameFollowsItsRecordAndOutlivesIt() {
    assertThrows(CompletionException.class, () -> resolver.resolve("a").join());
    records.put("a", FIRST);
    assertEquals(List.of(FIRST), resolver.resolve("a").join());
    records.put("a", SECOND);
    RatisLogCluster.await("the new address", () -> resolver.resolve("a").join().contains(SECOND));
    records.clear();
    assertEquals(List.of(SECOND), resolver.resolve("a").join());
  }

  @Test
  void theAddressThatWasReachedComesFirst() {
    HostResolver dualStack = new HostResolver(_ -> List.of(FIRST, SECOND, FIRST));
    assertEquals(List.of(FIRST, SECOND), dualStack.resolve("a").join());
    dualStack.reached("a", SECOND);
    assertEquals(List.of(SECOND, FIRST), dualStack.resolve("a").join());
  }

  @Test
  void aHangingLookupIsSharedAndBlocksNoKnownHost() throws Exception {
    records.put("a", FIRST);
    assertEquals(List.of(FIRST), resolver.resolve("a").get());
    answers.drainPermits();
    for (int i = 0; i < 3; i++) {
      assertEquals(List.of(FIRST), resolver.resolve("a").get());
    }
    assertEquals(List.of(SECOND), resolver.resolve("127.0.0.3").get());
    RatisLogCluster.await("exactly one lookup", () -> answers.getQueueLength() == 1);
    answers.release();
  }
}
