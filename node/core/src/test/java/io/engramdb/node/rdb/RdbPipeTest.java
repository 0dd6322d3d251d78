package io.engramdb.node.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamProducers;
import io.engramdb.snapshot.rdb.StreamState;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RdbPipeTest {
  private static final byte[] A = {'a'};
  private static final byte[] B = {'b'};

  private static void everyEvent(RdbVisitor to) throws IOException {
    to.function(A);
    for (int i = 0; i < 3000; i++) {
      RdbKey key = new RdbKey(i % 3, new byte[i], i);
      StreamId id = new StreamId(i, 1);
      to.string(key, new byte[i % 1000 == 0 ? 7 << 20 : i]);
      to.beginList(key, 2);
      to.element(A);
      to.element(B);
      to.endKey();
      to.beginSet(key, 1);
      to.member(A);
      to.endKey();
      to.beginSortedSet(key, 1);
      to.scoredMember(A, i);
      to.endKey();
      to.beginHash(key, 1, true);
      to.field(A, B, i);
      to.endKey();
      to.beginStream(key, 1);
      to.streamEntry(i, 1, new byte[][] {A, B});
      to.streamState(new StreamState(1, id, id, id, 2));
      to.group(A, id, 3);
      to.consumer(B, 4, 5);
      to.pending(i, 1, 6, 7);
      to.released();
      to.pending(i, 2, 8, 9);
      to.producers(new StreamProducers(10, 11, List.of(), 12, 13));
      to.endKey();
    }
  }

  @Test
  void allEventsArriveInOrder() throws IOException {
    RdbDigest direct = new RdbDigest();
    everyEvent(direct);
    RdbDigest piped = new RdbDigest();
    RdbPipe.run(RdbPipeTest::everyEvent, piped);
    assertEquals(direct.value(), piped.value());
  }

  @Test
  void theFailureOfTheSourceReachesTheCaller() {
    IOException damage = new IOException("damaged");
    RdbPipe.Source source =
        to -> {
          everyEvent(to);
          throw damage;
        };
    assertSame(damage, assertThrows(IOException.class, () -> RdbPipe.run(source, new RdbDigest())));
  }

  @Test
  void theFailureOfTheVisitorEndsTheSource() throws InterruptedException {
    IOException refusal = new IOException("refused");
    CountDownLatch ended = new CountDownLatch(1);
    RdbPipe.Source endless =
        to -> {
          try {
            while (true) {
              everyEvent(to);
            }
          } finally {
            ended.countDown();
          }
        };
    KeyVisitor refusing =
        new KeyVisitor() {
          @Override
          protected void begin(RdbKey key, Kind kind, long count) throws IOException {
            throw refusal;
          }
        };
    assertSame(refusal, assertThrows(IOException.class, () -> RdbPipe.run(endless, refusing)));
    ended.await();
  }
}
