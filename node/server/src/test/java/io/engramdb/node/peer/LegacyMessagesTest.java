package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.MessageLite;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.peer.v1.AdvanceIndex;
import io.engramdb.node.peer.v1.BarrierAnswer;
import io.engramdb.node.peer.v1.BarrierQuery;
import io.engramdb.node.peer.v1.CommitQuery;
import io.engramdb.node.peer.v1.CommitReport;
import io.engramdb.node.peer.v1.EndpointDeclaration;
import io.engramdb.node.peer.v1.EndpointDeclaration.Address;
import io.engramdb.node.peer.v1.LogSpace;
import io.engramdb.node.peer.v1.ProgressQuery;
import io.engramdb.node.peer.v1.ProgressReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes of the shard's messages, with and without the envelope. They must never change. */
@NullMarked
class LegacyMessagesTest {
  private static final String BARRIER = "26 fffffffffffffff9 fffffffffffffff9 ";
  private static final String WRAPPED = "26 fffffffffffffff8 fffffffffffffff8 ";
  private static final String ADDRESSES =
      "26 fffffffffffffffe fffffffffffffffe 01 000161 0001 000162 0002 000163 ffff 000168";
  private static final String POSITION = " 0000000000000000 ffffffffffffffff ";

  private static final CommitReport COMMIT =
      CommitReport.newBuilder().setId(5).setCommittedIndex(9).build();
  private static final EndpointDeclaration ENDPOINTS =
      EndpointDeclaration.newBuilder()
          .setWantsReply(true)
          .setInternal(Address.newBuilder().setHost("a").setPort(1))
          .setAnnounced(Address.newBuilder().setHost("b").setPort(2))
          .setAsReplica(Address.newBuilder().setHost("c").setPort(65_535))
          .setHostname("h")
          .setSentinelPort(4)
          .setEndpointPort(5)
          .build();

  record Sample<M extends MessageLite>(
      MessageType<M> type, M message, String legacy, String envelope) {}

  static Stream<Sample<?>> samples() {
    return Stream.of(
        new Sample<>(
            ShardMessages.BARRIER_QUERY,
            BarrierQuery.newBuilder().setId(5).build(),
            BARRIER + "0000000000000005 ffffffffffffffff 0000000000000000",
            "45 0a0d626172726965722e7175657279 3a02 0805"),
        new Sample<>(
            ShardMessages.BARRIER_ANSWER,
            BarrierAnswer.newBuilder().setId(5).setIndex(9).setTimeMs(3).build(),
            BARRIER + "0000000000000005 0000000000000009 0000000000000003",
            "45 0a0e626172726965722e616e73776572 3a06 0805 1009 1803"),
        new Sample<>(
            ShardMessages.PROGRESS_QUERY,
            ProgressQuery.newBuilder().setIndex(9).build(),
            "22 8000000000000009",
            "45 0a0e70726f67726573732e7175657279 3a02 0809"),
        new Sample<>(
            ShardMessages.PROGRESS_REPORT,
            ProgressReport.newBuilder().setIndex(9).build(),
            "31 0000000000000009",
            "45 0a0f70726f67726573732e7265706f7274 3a02 0809"),
        new Sample<>(
            ShardMessages.COMMIT_QUERY,
            CommitQuery.newBuilder().setId(5).build(),
            "22 fffffffffffffffb",
            "45 0a0c636f6d6d69742e7175657279 3a02 0805"),
        new Sample<>(
            ShardMessages.COMMIT_REPORT,
            COMMIT,
            "23 fffffffffffffffb" + POSITION + "00 0000000000000009",
            "45 0a0d636f6d6d69742e7265706f7274 3a04 0805 1009"),
        new Sample<>(
            ShardMessages.ENDPOINTS,
            ENDPOINTS,
            ADDRESSES + " 0004 0005",
            "45 0a09656e64706f696e7473 3a20 0801 12050a01611001 1a050a01621002"
                + " 22070a016310ffff03 2a0168 3004 3805"),
        new Sample<>(
            ShardMessages.LOG_SPACE,
            LogSpace.newBuilder().setLogBytes(1).setLimitBytes(2).build(),
            WRAPPED + "0a096c6f672e7370616365 3a04 0801 1002",
            "45 0a096c6f672e7370616365 3a04 0801 1002"),
        new Sample<>(
            ShardMessages.ADVANCE_INDEX,
            AdvanceIndex.getDefaultInstance(),
            WRAPPED + "0a0b6c6f672e616476616e6365 3a00",
            "45 0a0b6c6f672e616476616e6365 3a00"));
  }

  static List<byte[]> frames() {
    return samples()
        .flatMap(each -> Stream.of(bytes(each.legacy()), bytes(each.envelope())))
        .toList();
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }

  private static <M extends MessageLite> void assertReads(
      MessageType<M> type, M expected, String hex) {
    for (FeatureVersion version : FeatureVersion.values()) {
      TestLane lane = new TestLane("b", 0, new LaneFormat.Members(() -> version));
      List<M> received = new ArrayList<>();
      lane.router.onMessagingThread(type, (_, message) -> received.add(message));
      lane.accept("a", bytes(hex));
      assertEquals(List.of(expected), received);
    }
  }

  private static <M extends MessageLite> void assertWrites(
      Sample<M> sample, FeatureVersion version, String hex) {
    TestLane lane = new TestLane("a", 0, new LaneFormat.Members(() -> version));
    lane.router.send("b", sample.type(), sample.message());
    assertEquals(hex.replace(" ", ""), HexFormat.of().formatHex(lane.sent.remove()));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("samples")
  <M extends MessageLite> void theVersionChoosesTheFormAndBothAreAlwaysRead(Sample<M> sample) {
    assertWrites(sample, FeatureVersion.CATALOG, sample.legacy());
    assertWrites(sample, FeatureVersion.EXTENSIONS, sample.envelope());
    assertReads(sample.type(), sample.message(), sample.legacy());
    assertReads(sample.type(), sample.message(), sample.envelope());
  }

  @Test
  void variantsThatOnlyOlderBuildsWriteAreRead() {
    assertReads(
        ShardMessages.PROGRESS_REPORT,
        ProgressReport.newBuilder().setIndex(9).build(),
        "23 8000000000000009" + POSITION + "00 0000000000000001");
    assertReads(
        ShardMessages.COMMIT_REPORT,
        COMMIT,
        "23 fffffffffffffffb" + POSITION + "02 0001aa 0002bbcc 0000000000000009");
    assertReads(
        ShardMessages.COMMIT_REPORT,
        COMMIT.toBuilder().setCommittedIndex(-1).build(),
        "23 fffffffffffffffb" + POSITION + "00");
    assertReads(
        ShardMessages.ENDPOINTS,
        ENDPOINTS.toBuilder().clearSentinelPort().clearEndpointPort().build(),
        ADDRESSES);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "20",
        "22 0000000000000001",
        "23 0000000000000001" + POSITION + "00 0000000000000009",
        "26 0000000000000002 0000000000000007",
        "26 0000000000000000 ffffffffffffffff",
        "26 ffffffffffffffff ffffffffffffffff",
        "63 fffffffffffffff9 fffffffffffffff9"
      })
  void genuineMessagesOfTaggedFamiliesAreLeftAlone(String hex) throws IOException {
    assertNull(LegacyMessages.read(bytes(hex)));
  }
}
