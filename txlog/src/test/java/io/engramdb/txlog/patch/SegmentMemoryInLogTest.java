package io.engramdb.txlog.patch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.ratis.SegmentFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ratis' own log, whose maps are exchanged at any time, has what was put into it: while segments
 * are begun, truncated, purged, thrown out of memory and read again, and another thread reads.
 */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class SegmentMemoryInLogTest {
  private static final int STEPS = 1_000;
  private static final int LARGE_BYTES = 6_000;
  private static final long READ_PAUSE_NS = 200_000;

  @TempDir Path directory;

  private final long number = System.nanoTime();
  private final String seed = "seed " + number;
  private final Random random = new Random(number);
  private final RaftGroupMemberId member =
      RaftGroupMemberId.valueOf(RaftPeerId.valueOf("a"), RaftGroupId.randomId());

  /** What the log must have. */
  private final TreeMap<Long, LogEntryProto> model = new TreeMap<>();

  /** All that it ever had. */
  private final Map<TermIndex, LogEntryProto> written = new ConcurrentHashMap<>();

  private long term = 1;
  private long purged = -1;
  private volatile SegmentedRaftLog log;
  private SegmentMemory memory;
  private volatile boolean ended;

  @Test
  @Tag("long")
  void theLogHasWhatWasWritten() throws Exception {
    open(RaftStorage.StartupOption.FORMAT);
    CompletableFuture<Void> reader = CompletableFuture.runAsync(this::readAlong);
    try {
      for (int step = 0; step < STEPS; step++) {
        int choice = random.nextInt(1_000);
        if (choice < 600) {
          append(purged + 1 + model.size());
        } else if (choice < 615) {
          term++;
          append(Math.max(purged + 1, nextIndex() - random.nextInt(choice == 614 ? 2_000 : 200)));
        } else if (choice < 620) {
          purge();
        } else if (choice < 720) {
          memory.look();
          if (choice < 630) {
            memory.appliedAlone(nextIndex() - 1 - random.nextInt(100));
          }
        } else if (choice >= 998) {
          memory.close();
          log.close();
          open(RaftStorage.StartupOption.RECOVER);
        } else {
          compare(nextIndex() - random.nextInt(choice < 850 ? 3_000 : 100));
        }
      }
      for (long index = purged + 1; index < nextIndex(); index++) {
        compare(index);
      }
    } finally {
      ended = true;
    }
    reader.get();
    memory.close();
    log.close();
  }

  @Test
  void aReplayAfterAStartKeepsNoAppliedSegment() throws IOException {
    open(RaftStorage.StartupOption.FORMAT);
    while (nextIndex() < 1_500) {
      append(nextIndex());
    }
    memory.close();
    log.close();
    open(RaftStorage.StartupOption.RECOVER);
    for (long index = 0; index < nextIndex(); index++) {
      compare(index);
      memory.applied(index);
    }

    List<SegmentFile> closed = new ArrayList<>(SegmentFile.list(directory.resolve("log/current")));
    closed.removeIf(SegmentFile::isOpen);
    assertTrue(closed.size() > 3, seed);
    for (SegmentFile segment : closed) {
      // Only a cached entry can be read without its file.
      Files.delete(segment.path());
      assertThrows(IOException.class, () -> log.get(segment.endIndex()), seed);
    }
    memory.close();
    log.close();
  }

  private void open(RaftStorage.StartupOption option) throws IOException {
    RaftProperties properties = new RaftProperties();
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("32KB"));
    Log.setPreallocatedSize(properties, SizeInBytes.valueOf("8KB"));
    Log.setSegmentCacheNumMax(properties, 1);
    Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("64KB"));
    Log.setWriteBufferSize(properties, SizeInBytes.valueOf("128KB"));
    Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("64KB"));
    Log.setPurgeGap(properties, 1);
    RaftStorage storage =
        RaftStorage.newBuilder()
            .setDirectory(directory.resolve("log").toFile())
            .setOption(option)
            .setLogCorruptionPolicy(Log.CorruptionPolicy.EXCEPTION)
            .setStorageFreeSpaceMin(SizeInBytes.valueOf("0"))
            .build();
    storage.initialize();
    SegmentedRaftLog opened =
        SegmentedRaftLog.newBuilder()
            .setMemberId(member)
            .setStorage(storage)
            .setSnapshotIndexSupplier(() -> purged)
            .setProperties(properties)
            .build();
    opened.open(purged, null);
    memory = new SegmentMemory(opened);
    log = opened;
  }

  private long nextIndex() {
    return purged + 1 + model.size();
  }

  /** Entries from an index on; what the log has there goes. */
  private void append(long first) {
    model.tailMap(first, true).clear();
    List<LogEntryProto> entries = new ArrayList<>();
    for (int i = 1 + random.nextInt(20); i > 0; i--) {
      term += random.nextInt(500) == 0 ? 1 : 0;
      LogEntryProto entry = entry(first + entries.size());
      entries.add(entry);
      model.put(entry.getIndex(), entry);
      written.put(TermIndex.valueOf(entry), entry);
    }
    log.append(entries).forEach(CompletableFuture::join);
  }

  private LogEntryProto entry(long index) {
    LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    int kind = random.nextInt(100);
    if (kind == 0) {
      return entry.setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(index)).build();
    }
    if (kind == 1) {
      return entry.setConfigurationEntry(RaftConfigurationProto.getDefaultInstance()).build();
    }
    byte[] data = new byte[random.nextInt(kind == 2 ? LARGE_BYTES : 200)];
    random.nextBytes(data);
    return entry
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
        .build();
  }

  /** Whole segments go, and Ratis is told of them first, as {@link LogDisk} does it. */
  private void purge() throws IOException {
    List<SegmentFile> closed = new ArrayList<>(SegmentFile.list(directory.resolve("log/current")));
    closed.removeIf(SegmentFile::isOpen);
    if (!closed.isEmpty()) {
      purged = closed.get(random.nextInt(closed.size())).endIndex();
      log.purge(purged).join();
      assertEquals(purged + 1, log.getStartIndex(), seed);
      model.headMap(purged, true).clear();
    }
  }

  private void compare(long index) throws IOException {
    if (index <= purged) {
      return;
    }
    LogEntryProto expected = model.get(index);
    assertEquals(expected, log.get(index), seed);
    assertEquals(TermIndex.valueOf(expected), log.getTermIndex(index), seed);
    assertEquals(nextIndex(), log.getNextIndex(), seed);
    LogEntryHeader[] headers =
        model.subMap(index, index + 10).values().stream()
            .map(LogEntryHeader::valueOf)
            .toArray(LogEntryHeader[]::new);
    assertArrayEquals(headers, log.getEntries(index, index + 10), seed);
  }

  /** As senders do, at any moment: whatever is found is what was written there. */
  private void readAlong() {
    Random places = new Random(number);
    while (!ended) {
      LockSupport.parkNanos(READ_PAUSE_NS);
      try {
        SegmentedRaftLog from = log;
        long index = from.getNextIndex() - 1 - places.nextInt(1_000);
        LogEntryProto found = index < 0 ? null : from.get(index);
        if (found != null) {
          assertEquals(index, found.getIndex(), seed);
          assertEquals(written.get(TermIndex.valueOf(found)), found, seed);
        }
      } catch (IOException | IllegalStateException e) {
        // The file is just being truncated or purged, or the log closed: Ratis asks again.
      }
    }
  }
}
