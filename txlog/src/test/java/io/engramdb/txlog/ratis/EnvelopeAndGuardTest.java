package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.patch.DeliveryPace;
import io.engramdb.txlog.sim.NoticeRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Envelope, fence, lane and the rejection of foreign epochs, each by itself. */
class EnvelopeAndGuardTest {
  private static final byte[] BYTES = "..payload..".getBytes();

  private static ByteString envelope(long epoch) {
    return RecordEnvelope.encode(RecordKind.DATA, epoch, 7, BYTES, 2, 7);
  }

  @Test
  void anEnvelopeGivesBackWhatWentIn() throws IOException {
    ByteString encoded = envelope(5);
    RecordEnvelope header = RecordEnvelope.header(encoded);
    assertEquals(new RecordEnvelope(RecordKind.DATA, 5, 7, 7), header);
    assertArrayEquals("payload".getBytes(), RecordEnvelope.payload(encoded));
    assertEquals(RecordEnvelope.HEADER_BYTES + 7, encoded.size());
  }

  @Test
  void everyFlippedBitOfAnEnvelopeIsFound() {
    byte[] encoded = envelope(5).toByteArray();
    for (int bit = 0; bit < encoded.length * 8; bit++) {
      byte[] damaged = encoded.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThrows(
          IOException.class,
          () -> RecordEnvelope.payload(ByteString.copyFrom(damaged)),
          "bit " + bit);
    }
    assertThrows(IOException.class, () -> RecordEnvelope.header(ByteString.EMPTY));
  }

  @Test
  void theFenceAdmitsOnlyTheNextRecordOfTheCurrentTerm() throws Exception {
    EpochGuard guard = new EpochGuard();
    guard.admit(3, 1, 3);
    guard.admit(3, 2, 3);
    assertThrows(EpochGuard.Fenced.class, () -> guard.admit(3, 2, 3), "twice");
    assertThrows(EpochGuard.Fenced.class, () -> guard.admit(3, 4, 3), "gap");
    assertThrows(EpochGuard.Fenced.class, () -> guard.admit(3, 3, 4), "past term");
    assertThrows(EpochGuard.Fenced.class, () -> guard.admit(4, 2, 4), "not from 1");
    guard.admit(4, 1, 4);
    assertTrue(guard.isOwn(3) && guard.isOwn(4));
    guard.committed(4);
    assertFalse(guard.isOwn(3));
    assertTrue(guard.isOwn(4));
  }

  @Test
  void aRecordOfAnotherEpochIsAnInternalEntryToEverybody() throws Exception {
    NoticeRecorder heard = new NoticeRecorder();
    NoticeLane lane = new NoticeLane("test", failure -> {});
    CommittedEntryStateMachine bridge = bridge(heard, lane);
    for (long epoch = 8; epoch <= 9; epoch++) {
      LogEntryProto entry =
          LogEntryProto.newBuilder()
              .setTerm(9)
              .setIndex(epoch)
              .setStateMachineLogEntry(
                  StateMachineLogEntryProto.newBuilder().setLogData(envelope(epoch)))
              .build();
      bridge.applyTransaction(
          TransactionContext.newBuilder()
              .setStateMachine(bridge)
              .setLogEntry(entry)
              .setServerRole(RaftPeerRole.FOLLOWER)
              .build());
    }
    assertEquals(List.of("internal 9:8", "committed 9:9 payload"), heard.notices());
    assertEquals(1, bridge.rejectedCount());
    assertEquals(9, bridge.getLastAppliedTermIndex().getIndex());
    lane.shutDown();
  }

  private static CommittedEntryStateMachine bridge(NoticeRecorder heard, NoticeLane lane) {
    return new CommittedEntryStateMachine(
        heard,
        lane,
        new EpochGuard(),
        new LeadershipTracker(lane, heard, new CommitWatch(heard, new DeliveryPace())),
        () -> 9,
        LogPosition.NONE);
  }

  /** Ratis asks for the future first, and only then corrects what it takes for flushed. */
  @Test
  @Tag("cluster")
  void aTruncationIsDueUntilRatisFlushesWhatFollowsIt(@TempDir Path root) throws Exception {
    NoticeLane lane = new NoticeLane("test", failure -> {});
    CommittedEntryStateMachine bridge = bridge(new NoticeRecorder(), lane);
    MemberDirectory directory =
        MemberDirectory.open(new RatisLogCluster(root, "a").config("a", true));
    Path mark = directory.flushMarkFile();
    new FlushMark(8, false).store(mark);
    bridge.storage(
        new StorageGuard(directory, new LogRecovery(directory, LogPosition.NONE), failure -> {}));
    CompletableFuture<Void> first = bridge.truncate(7);
    assertEquals(new FlushMark(6, true), FlushMark.read(mark));
    bridge.flush(8).join();
    assertTrue(bridge.mustTruncate(), "flushed was what came before it");
    CompletableFuture<Void> second = bridge.truncate(5);
    first.get();
    assertEquals(new FlushMark(4, true), FlushMark.read(mark));
    assertTrue(bridge.mustTruncate());
    bridge.flush(7).join();
    assertTrue(bridge.mustTruncate(), "the second is not carried out");
    second.get();
    assertTrue(bridge.mustTruncate());
    bridge.flush(5).join();
    assertFalse(bridge.mustTruncate());
    assertEquals(new FlushMark(4, false), FlushMark.read(mark));
    bridge.storage().close();
    directory.close();
    lane.shutDown();
  }

  @Test
  void aLaneNeverRunsANoticeOnAThreadThatOnlyHandsItIn() throws Exception {
    NoticeLane lane = new NoticeLane("test", failure -> {});
    CountDownLatch done = new CountDownLatch(1);
    Thread[] ran = new Thread[2];
    lane.deliver(() -> ran[0] = Thread.currentThread());
    lane.hand(
        () -> {
          ran[1] = Thread.currentThread();
          done.countDown();
        });
    assertTrue(done.await(20, TimeUnit.SECONDS));
    assertEquals(Thread.currentThread(), ran[0]);
    assertTrue(ran[1] != Thread.currentThread());
    lane.shutDown();
  }

  @Test
  void aBusyLaneMakesTheApplyingThreadWaitAndNobodyElse() throws Exception {
    NoticeLane lane = new NoticeLane("test", failure -> {});
    CountDownLatch gate = new CountDownLatch(1);
    CountDownLatch entered = new CountDownLatch(1);
    lane.hand(
        () -> {
          entered.countDown();
          try {
            gate.await();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    assertTrue(entered.await(20, TimeUnit.SECONDS));
    CountDownLatch all = new CountDownLatch(200);
    Thread applying =
        Thread.ofPlatform()
            .start(
                () -> {
                  for (int i = 0; i < 100; i++) {
                    lane.deliver(all::countDown);
                  }
                });
    RatisLogCluster.await(
        "a waiting thread", () -> applying.getState() == Thread.State.TIMED_WAITING);
    assertEquals(2, lane.waitingCount(), "one delivered notice is queued at a time");
    for (int i = 0; i < 100; i++) {
      lane.hand(all::countDown);
    }
    assertTrue(applying.isAlive(), "the applying thread waits");
    gate.countDown();
    assertTrue(all.await(20, TimeUnit.SECONDS));
    applying.join();
    lane.shutDown();
  }
}
