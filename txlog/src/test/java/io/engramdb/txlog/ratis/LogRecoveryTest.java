package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.MemberDirectoryException;
import io.engramdb.txlog.api.MemberDirectoryException.Reason;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.sim.NoticeRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Crash states open by themselves; damage is refused. Each test works on a copy of the log that a
 * lone member wrote in three terms: two closed segments and an open one.
 */
@NullMarked
@Tag("cluster")
class LogRecoveryTest {
  private static final int SECTOR = TornWrite.SECTOR_BYTES;
  private static final List<String> VALUES =
      List.of("short", "m".repeat(100), "\0".repeat(1100), "a".repeat(1200), "b".repeat(1200));
  private static final int PER_SEGMENT = VALUES.size() + 1;
  private static final long LAST = 3L * PER_SEGMENT - 1;

  @TempDir static Path shared;
  private static RatisLogCluster cluster;
  private static final Map<Path, byte[]> original = new HashMap<>();

  private Path root;
  private Path folder;
  private List<SegmentFile> segments;
  private Path open;

  @BeforeAll
  static void writeLog() throws IOException {
    cluster = new RatisLogCluster(shared, "a");
    cluster.timeoutMinMs = 50;
    cluster.timeoutMaxMs = 100;
    for (int term = 0; term < 3; term++) {
      cluster.start("a", term == 0);
      for (String value : VALUES) {
        cluster.awaitCommitted("a", cluster.propose(cluster.awaitLeader(), value));
      }
      cluster.stop("a");
    }
    for (Path file : files(shared)) {
      original.put(file, Files.readAllBytes(file));
    }
  }

  @BeforeEach
  void restoreLog() throws IOException {
    cluster.loseDisk("a");
    for (var file : original.entrySet()) {
      Files.createDirectories(file.getKey().getParent());
      Files.write(file.getKey(), file.getValue());
    }
    root = cluster.directory("a");
    folder = root.resolve("raft/" + cluster.shardId + "/current");
    segments = SegmentFile.list(folder);
    open = segments.getLast().path();
  }

  @Test
  void everyFlippedHeaderBitAndSampledPayloadBitsAreDamageEvenWithoutAMark() throws IOException {
    Random random = new Random(1);
    for (SegmentFile segment : segments.subList(1, 3)) {
      List<Integer> frames = frames(segment);
      Set<Integer> bits = new TreeSet<>();
      IntStream.range(0, 64).forEach(bits::add);
      for (int i = 0; i < PER_SEGMENT; i++) {
        int start = 8 * frames.get(i);
        int end = 8 * frames.get(i + 1);
        IntStream.range(start, start + 8 * 12).forEach(bits::add);
        IntStream.range(end - 32, end).forEach(bits::add);
        random.ints(60, start, end).forEach(bits::add);
      }
      byte[] intact =
          Arrays.copyOf(
              original.get(segment.path()), frames.getLast() + (segment.isOpen() ? 140_000 : 0));
      for (int bit : bits) {
        byte[] bytes = intact.clone();
        bytes[bit / 8] ^= (byte) (1 << (bit % 8));
        Files.write(segment.path(), bytes, StandardOpenOption.WRITE);
        assertTrue(inspect(new FlushMark(LAST, false)).isDamaged(), "bit " + bit);
        // Clearing the only bit of the log's last byte is exactly a torn write.
        boolean ambiguous = bit / 8 >= frames.getLast() - 4 && bytes[bit / 8] == 0;
        assertTrue(ambiguous || inspect(FlushMark.UNKNOWN).isDamaged(), "bit " + bit);
      }
      Files.write(segment.path(), intact);
    }
  }

  @Test
  void everyCrashStateOfTheLastWriteIsTornUnlessThatWriteWasFlushed() throws IOException {
    List<Integer> frames = frames(segments.getLast());
    int start = frames.get(PER_SEGMENT - 2);
    int end = frames.getLast();
    byte[] intact = Arrays.copyOf(original.get(open), end + SECTOR);
    int sectors = (end - 1) / SECTOR - start / SECTOR + 1;
    for (int lost = 1; lost < (1 << sectors); lost++) {
      byte[] bytes = intact.clone();
      for (int i = 0; i < sectors; i++) {
        int from = (start / SECTOR + i) * SECTOR;
        if ((lost & (1 << i)) != 0) {
          Arrays.fill(bytes, Math.max(start, from), from + SECTOR, (byte) 0);
        }
      }
      assertTorn(bytes, intact);
    }
    for (int written = start; written < end; written++) {
      byte[] prefix = Arrays.copyOf(intact, written);
      assertTorn(prefix, intact);
      assertTorn(Arrays.copyOf(prefix, intact.length), intact);
    }
  }

  private void assertTorn(byte[] bytes, byte[] intact) throws IOException {
    Files.delete(open);
    Files.write(open, bytes);
    LogInspection log = inspect(new FlushMark(LAST - 2, false));
    assertFalse(log.isDamaged(), log.problem());
    assertTrue(log.last().index() >= LAST - 2);
    assertEquals(!Arrays.equals(bytes, intact), inspect(new FlushMark(LAST, false)).isDamaged());
  }

  @Test
  void aWriteThatLostItsFirstSectorIsSetAsideAndTheMemberStarts() throws IOException {
    int start = frames(segments.getLast()).get(PER_SEGMENT - 2);
    byte[] bytes = original.get(open).clone();
    Arrays.fill(bytes, start, (start / SECTOR + 1) * SECTOR, (byte) 0);
    for (int crash = 0; crash < 6; crash++) {
      Files.write(open, bytes);
      new FlushMark(LAST - 2, false).store(root.resolve("flushed"));
      prepare(LogPosition.NONE);
    }
    List<Path> aside = files(root.resolve("set-aside"));
    assertEquals(4, aside.size());
    assertArrayEquals(bytes, Files.readAllBytes(aside.getFirst()));
    assertStartsWith(13);
  }

  @Test
  void everyCrashStateOfATruncationOpens() throws IOException {
    for (int done = 0; done < 16; done++) {
      restoreLog();
      Path first = segments.getFirst().path();
      new FlushMark(2, true).store(root.resolve("flushed"));
      if ((done & 1) != 0) {
        Files.delete(open);
      }
      if ((done & 2) != 0) {
        Files.delete(segments.get(1).path());
      }
      if ((done & 4) != 0) {
        Files.write(first, Arrays.copyOf(original.get(first), frames(segments.getFirst()).get(3)));
      }
      if ((done & 8) != 0) {
        Files.move(first, folder.resolve("log_0-2"));
      }
      prepare(LogPosition.NONE);
      assertEquals("", inspect(new FlushMark(2, false)).problem(), "steps " + done);
    }
  }

  @Test
  void aTruncateWithoutItsRenameOpensInADirectoryWithoutAMark() throws IOException {
    Files.delete(open);
    Path closed = segments.get(1).path();
    Files.write(closed, Arrays.copyOf(original.get(closed), frames(segments.get(1)).get(3)));
    assertRefused(Reason.LOG_DAMAGED, "ends at index 8");
    for (Path file :
        List.of(
            root.resolve("flushed"), root.resolve("members"), folder.resolve("raft-meta.conf"))) {
      Files.delete(file);
    }
    assertStartsWith(7);
  }

  @Test
  void aRollWithoutItsRenameOpens() throws IOException {
    Files.move(segments.get(1).path(), folder.resolve("log_inprogress_6"));
    Files.write(folder.resolve("log_inprogress_18"), new byte[SECTOR]);
    assertStartsWith(15);
  }

  @Test
  void anyMissingSegmentIsRefused() throws IOException {
    for (SegmentFile segment : segments) {
      restoreLog();
      Files.delete(segment.path());
      long first = segment.startIndex();
      assertRefused(
          first == 0 ? Reason.SNAPSHOT_TOO_OLD : Reason.LOG_DAMAGED,
          "entries " + first + " to " + (first + PER_SEGMENT - 1) + " are missing");
    }
  }

  @Test
  void aGapThatTheSnapshotCoversLosesNothing() throws IOException {
    Files.delete(segments.get(1).path());
    prepare(new LogPosition(3, 13));
    assertEquals(List.of(segments.getLast()), SegmentFile.list(folder));
    assertArrayEquals(original.get(open), Files.readAllBytes(open));
  }

  @Test
  void aLogThatDivergesFromTheSnapshotIsDropped() throws IOException {
    prepare(new LogPosition(3, 14));
    assertEquals(segments, SegmentFile.list(folder));
    for (int start = 0; start < 2; start++) {
      prepare(new LogPosition(8, 14));
      assertEquals(List.of(), SegmentFile.list(folder));
    }
  }

  @Test
  void aDamagedMembershipFileIsRestored() throws IOException {
    Path file = Files.writeString(folder.resolve("raft-meta.conf"), "garbage");
    prepare(LogPosition.NONE);
    assertArrayEquals(original.get(file), Files.readAllBytes(file));
  }

  @Test
  void theFoundersThatRatisStoredAtAnEarlierStartAreIgnored() throws IOException {
    RaftConfigurationProto others =
        RaftConfigurationProto.newBuilder()
            .addPeers(RaftPeerProto.newBuilder().setId(ByteString.copyFromUtf8("other")))
            .build();
    for (byte[] founders : List.of(others.toByteArray(), new byte[0], new byte[] {-1})) {
      restoreLog();
      Files.delete(root.resolve("members"));
      Files.delete(folder.resolve("raft-meta.conf"));
      Files.write(folder.resolve("raft-meta.bootstrap"), founders);
      assertStartsWith(15);
    }
  }

  @Test
  void aLoneMemberTakesADamagedTermFromItsLog() throws IOException {
    for (String damaged : List.of("", "term=1\nvotedFor=a\n", "term=3\nvotedGor=a\n")) {
      Files.writeString(folder.resolve("raft-meta"), damaged);
      assertStartsWith(15);
    }
  }

  @Test
  void repairLosesExactlyWhatTheCheckReports() throws IOException {
    Path closed = segments.get(1).path();
    byte[] bytes = original.get(closed).clone();
    bytes[frames(segments.get(1)).get(2) + 1] ^= (byte) 0x80;
    Files.write(closed, bytes);
    assertRefused(Reason.LOG_DAMAGED, "log_6-11: bad frame after index 7");
    assertArrayEquals(bytes, Files.readAllBytes(closed));
    try (LogRepair repair = new LogRepair(root)) {
      List<Long> readable = new ArrayList<>();
      LogRepair.Report report =
          repair.check(LogPosition.NONE, (_, index, _, _) -> readable.add(index));
      assertEquals(
          new LogRepair.Report(LogRepair.Verdict.DAMAGED, report.problem(), 7, 10, 1, List.of()),
          report);
      assertEquals(List.of(9L, 10L, 11L, 13L, 14L, 15L, 16L, 17L), readable);
      assertEquals(2, files(repair.repair(LogPosition.NONE)).size());
    }
    assertStartsWith(6);
    assertStartsWith(6);
  }

  private LogInspection inspect(FlushMark mark) throws IOException {
    return new LogInspection(folder, LogPosition.NONE, mark);
  }

  private static void prepare(LogPosition snapshot) throws IOException {
    TxLogConfig config = cluster.config("a", false);
    try (MemberDirectory directory = MemberDirectory.open(config)) {
      new LogRecovery(directory, snapshot).prepare(config);
    }
  }

  private static void assertRefused(Reason reason, String cause) {
    var refusal = assertThrows(MemberDirectoryException.class, () -> cluster.start("a", false));
    assertEquals(reason, refusal.reason());
    assertTrue(refusal.getMessage().contains(cause), refusal.getMessage());
  }

  private static void assertStartsWith(int records) throws IOException {
    NoticeRecorder notices = cluster.start("a", false);
    try {
      cluster.awaitLeader();
      assertEquals(
          IntStream.range(0, records).mapToObj(i -> VALUES.get(i % VALUES.size())).toList(),
          notices.texts());
    } finally {
      cluster.stop("a");
    }
  }

  /** Returns the offset of each frame, then the end of the last one. */
  private static List<Integer> frames(SegmentFile segment) throws IOException {
    List<Integer> offsets = new ArrayList<>();
    SegmentScan scan = SegmentScan.of(segment, (_, offset) -> offsets.add((int) offset));
    offsets.add((int) scan.goodBytes());
    return offsets;
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> tree = Files.walk(directory)) {
      return tree.filter(Files::isRegularFile).toList();
    }
  }
}
