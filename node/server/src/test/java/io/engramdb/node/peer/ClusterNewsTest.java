package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.peer.ClusterNews.Report;
import io.engramdb.txlog.api.ClusterMessages;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClusterNewsTest {
  private static final String ONE = "1".repeat(40);
  private static final String TWO = "2".repeat(40);

  private final List<String> sentTo = new ArrayList<>();
  private final List<byte[]> sent = new ArrayList<>();
  private Set<String> reached = Set.of();
  private long nowNanos = 1;

  private final ClusterNews news =
      new ClusterNews(wire(), List.of("b1:17001", "b2:17001"), () -> nowNanos);

  @Test
  void aReportArrivesAsItWasSent() {
    Report report = report(TWO, 2, 7, "c:17001");
    byte[] message = ReportCodec.encode(report);
    assertEquals(ClusterNews.TYPE, message[0]);
    assertEquals(report, ReportCodec.decode(message));
    assertNull(ReportCodec.decode(Arrays.copyOf(message, message.length - 1)));
  }

  @Test
  void aPrimaryTellsAllOthersWhatIsNewAtOnceAndTheRestOnceASecond() {
    Report first = report(ONE, 1, 7, "a:17001");
    news.look(first, true);
    assertEquals(List.of("b1:17001", "b2:17001"), sentTo.stream().sorted().toList());
    news.look(report(ONE, 1, 8, "a:17001"), true);
    assertEquals(2, sent.size(), "that its log has grown is no news");
    later(ClusterNews.REPEAT_MS);
    news.look(first, true);
    assertEquals(4, sent.size());
    news.look(report(ONE, 2, 9, "a:17001"), true);
    assertEquals(6, sent.size());
    news.look(report(ONE, 3, 9, "a:17001"), false);
    assertEquals(6, sent.size(), "a replica speaks for nobody");
  }

  @Test
  void whoIsHeardOfIsReachedAsWellAndTheOwnShardIsNot() {
    news.received(ONE, ReportCodec.encode(report(TWO, 1, 1, "c:17001")));
    news.look(report(ONE, 1, 1, "b1:17001"), false);
    assertEquals(Set.of("b2:17001", "c:17001"), reached);
    assertEquals(reached, news.addresses());
  }

  @Test
  void aShardKnowsWhatOthersHaveGivenUpForIt() {
    news.received(ONE, ReportCodec.encode(report(TWO, 1, 1, "c:17001")));
    assertEquals(List.of(new Move(SlotSet.of(7, 9), TWO, "m")), news.offered(ONE));
    assertEquals(List.of(), news.offered(TWO));
  }

  @Test
  void anOlderEpochSaysNothingAndSilenceMeansNoPrimary() {
    news.received(ONE, ReportCodec.encode(report(TWO, 5, 1, "c:17001")));
    news.received(ONE, ReportCodec.encode(report(TWO, 4, 9, "d:17001")));
    news.received(ONE, ReportCodec.encode(report(ONE, 9, 9, "d:17001")));
    assertEquals(5, news.others().getFirst().epoch());
    assertEquals(1, news.others().size());
    later(ClusterNews.VALID_MS);
    news.look(report(ONE, 1, 1, "a:17001"), false);
    assertFalse(news.others().getFirst().live());
    assertEquals(TWO, news.others().getFirst().id(), "clients are still told where it was");
    // After so long it may have begun anew, from an older state.
    news.received(ONE, ReportCodec.encode(report(TWO, 2, 1, "c:17001")));
    assertEquals(2, news.others().getFirst().epoch());
  }

  @Test
  void theFieldsOfEarlierReleasesHoldTheInternalAddress() {
    byte[] message = ReportCodec.encode(report(TWO, 2, 7, "c:17001"));
    int announcedBytes = "nat".length() + "10.0.0.2".length() + 4 * Short.BYTES;
    Report earlier = ReportCodec.decode(Arrays.copyOf(message, message.length - announcedBytes));
    assertEquals(new Endpoint("10.0.0.1", 7000), earlier.shard().primary().announced());
  }

  @Test
  void configuredAddressesGetPublishedMessagesOnlyUntilAllSlotsAreReported() {
    news.received(ONE, ReportCodec.encode(report(TWO, 1, 1, "c:17001")));
    news.look(report(ONE, 1, 1, "a:17001"), false);
    assertEquals(Set.of("b1:17001", "b2:17001", "c:17001"), news.publishTargets());
    var rest = new ShardDescriptor(ONE, SlotSet.of(100, 16383), List.of(), null, false, 1, 1);
    news.look(new Report(rest, List.of("a:17001"), null), false);
    assertEquals(Set.of("c:17001"), news.publishTargets());
  }

  private static Report report(String shard, long epoch, long commitIndex, String log) {
    ClusterNode node =
        new ClusterNode(shard, "10.0.0.1", "h", 7000, 17000, "a", true)
            .announcing(new Endpoint("nat", 30000));
    ClusterNode other = new ClusterNode("f".repeat(40), "10.0.0.2", "", 65535, 1, "", false);
    return new Report(
        new ShardDescriptor(
            shard,
            SlotSet.of(0, 99).plus(SlotSet.of(200, 300)),
            List.of(node, other),
            node,
            true,
            epoch,
            commitIndex),
        List.of(log),
        new Move(SlotSet.of(7, 9), ONE, "m"));
  }

  private ClusterMessages wire() {
    return new ClusterMessages() {
      @Override
      public void reach(Set<String> addresses) {
        reached = addresses;
      }

      @Override
      public void receive(Receiver receiver) {}

      @Override
      public void send(String address, byte[] message) {
        sentTo.add(address);
        sent.add(message);
      }

      @Override
      public long droppedCount() {
        return 0;
      }
    };
  }

  private void later(long ms) {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(ms);
  }
}
