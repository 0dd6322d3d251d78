package io.engramdb.txlog.patch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What stands in for the maps of Ratis' segments answers as those would. */
class SegmentMemoryTest {
  private static final int STEPS = 200_000;

  private final long number = System.nanoTime();
  private final String seed = "seed " + number;
  private final Random random = new Random(number);

  @Test
  void recordsAreFoundAsTheyWereAppended() {
    RecordOffsets records = new RecordOffsets();
    TreeMap<Long, Object> model = new TreeMap<>();
    long next = 1_000;
    long term = 3;
    long offset = 8;
    for (int step = 0; step < STEPS; step++) {
      int choice = random.nextInt(1_000);
      if (choice < 700) {
        term += random.nextInt(500) == 0 ? 1 : 0;
        Object record = SegmentMemory.record(offset, entry(term, next, 1));
        records.put(next, record);
        model.put(next++, record);
        offset += 1 + random.nextInt(300);
      } else if (choice < 710) {
        for (int i = random.nextInt(200); i > 0 && !model.isEmpty(); i--) {
          assertSame(records.pollLastEntry(), model.pollLastEntry());
          next--;
        }
      } else if (choice == 999 && random.nextInt(50) == 0) {
        records.clear();
        model.clear();
      } else {
        long index = next - random.nextInt(2_000);
        assertSame(records.get(index), model.get(index));
      }
      assertEquals(model.size(), records.size(), seed);
      assertSame(records.firstEntry(), model.firstEntry());
      assertSame(records.lastEntry(), model.lastEntry());
    }
  }

  private void assertSame(
      Map.@Nullable Entry<Long, Object> ours, Map.@Nullable Entry<Long, Object> model) {
    assertEquals(model == null ? null : model.getKey(), ours == null ? null : ours.getKey(), seed);
    assertSame(ours == null ? null : ours.getValue(), model == null ? null : model.getValue());
  }

  private void assertSame(@Nullable Object ours, @Nullable Object model) {
    if (ours == null || model == null) {
      assertEquals(model, ours, seed);
      return;
    }
    assertEquals(SegmentMemory.offset(model), SegmentMemory.offset(ours), seed);
    assertEquals(
        SegmentMemory.header(model).getTermIndex(), SegmentMemory.header(ours).getTermIndex());
    assertEquals(
        SegmentMemory.header(model).getLogEntryBodyCase(),
        SegmentMemory.header(ours).getLogEntryBodyCase());
  }

  @Test
  void entriesAreFoundAsTheyWerePut() {
    EntryBytes entries = new EntryBytes(new EntryChunks());
    HashMap<TermIndex, LogEntryProto> model = new HashMap<>();
    long next = 100_000;
    for (int step = 0; step < STEPS; step++) {
      int choice = random.nextInt(1_000);
      long index = choice < 700 ? next : next - random.nextInt(1_000);
      TermIndex key = TermIndex.valueOf(1 + index / 5_000, index);
      if (choice < 720) {
        // Mostly at the end; a segment that is read from its file puts what is there already.
        int bytes = random.nextInt(100) == 0 ? random.nextInt(100_000) : random.nextInt(200);
        LogEntryProto entry = entry(key.getTerm(), index, bytes);
        assertEquals(model.put(key, entry), entries.put(key, entry), seed);
        next = Math.max(next, index + 1);
      } else if (choice < 730) {
        for (int i = random.nextInt(100); i > 0; i--) {
          TermIndex last = TermIndex.valueOf(1 + (next - 1) / 5_000, next - 1);
          assertEquals(model.remove(last), entries.remove(last), seed);
          next--;
        }
      } else if (choice == 999 && random.nextInt(20) == 0) {
        entries.clear();
        model.clear();
      } else {
        assertEquals(model.get(key), entries.get(key), seed);
        assertNull(entries.get(TermIndex.valueOf(key.getTerm() + 1, index)));
      }
      assertEquals(model.size(), entries.size(), seed);
      assertEquals(model.isEmpty(), entries.isEmpty());
    }
  }

  @Test
  void packedEntriesAreFoundAndOutliveTheReuseOfTheirChunks() {
    EntryChunks room = new EntryChunks();
    ArrayList<LogEntryProto> put = new ArrayList<>();
    ArrayList<@Nullable LogEntryProto> found = new ArrayList<>();
    for (int segment = 0; segment < 3; segment++) {
      EntryBytes entries = new EntryBytes(room);
      int first = put.size();
      for (int i = 0; i < 20; i++) {
        LogEntryProto entry = entry(1, put.size(), random.nextInt(600_000));
        put.add(entry);
        entries.put(TermIndex.valueOf(entry), entry);
        entries.pack(entry.getIndex() - 1);
      }
      for (int index = first; index < put.size(); index++) {
        found.add(entries.get(TermIndex.valueOf(1, index)));
      }
      assertTrue(put.get(first + 1).equals(entries.remove(TermIndex.valueOf(1, first + 1))), seed);
      assertNull(entries.get(TermIndex.valueOf(1, first + 1)));
      assertEquals(19, entries.size(), seed);
      entries.clear();
      assertTrue(room.freeCount() > 5, seed);
    }
    assertTrue(put.equals(found), seed);
  }

  @Test
  void withoutFollowersNothingStaysThatIsApplied() {
    EntryChunks room = new EntryChunks();
    EntryBytes entries = new EntryBytes(room);
    int count = 2_000;
    int applied = -1;
    ArrayList<LogEntryProto> put = new ArrayList<>();
    for (int index = 0; index < count; index++) {
      LogEntryProto entry = entry(1, index, random.nextInt(100_000));
      put.add(entry);
      entries.put(TermIndex.valueOf(entry), entry);
      applied = Math.max(applied, index - 1 - random.nextInt(50));
      room.forget(applied);
      for (int i = applied + 1; i <= index; i++) {
        assertTrue(put.get(i) == entries.get(TermIndex.valueOf(1, i)), seed);
      }
      assertTrue(entries.size() <= 52, () -> entries.size() + " entries, " + seed);
    }
    int before = entries.size();

    // Somebody follows: from now on all is kept.
    assertNull(entries.get(TermIndex.valueOf(1, 10)));
    room.forget(count - 1);
    for (int index = count; index < count + 100; index++) {
      LogEntryProto entry = entry(1, index, 100);
      entries.put(TermIndex.valueOf(entry), entry);
    }
    assertEquals(before + 100, entries.size(), seed);
    entries.clear();
    assertTrue(room.freeCount() <= 12, () -> room.freeCount() + " chunks, " + seed);
  }

  @Test
  void whatIsGivenUpTakesNothingElseAlong() {
    EntryChunks room = new EntryChunks();
    EntryBytes entries = new EntryBytes(room);
    // Uses whatever is free again, so that nothing survives there by chance.
    EntryBytes other = new EntryBytes(room);
    ArrayList<LogEntryProto> model = new ArrayList<>();
    int applied = -1;
    for (int step = 0; step < 10_000; step++) {
      boolean again = applied + 1 < model.size() && random.nextInt(4) == 0;
      int index = again ? random.nextInt(applied + 1, model.size()) : model.size();
      LogEntryProto entry = entry(1, index, random.nextInt(5_000));
      if (again) {
        model.set(index, entry);
      } else {
        model.add(entry);
      }
      entries.put(TermIndex.valueOf(entry), entry);
      LogEntryProto noise = entry(1, step, 5_000);
      other.put(TermIndex.valueOf(noise), noise);
      if (step % 100 == 0) {
        other.clear();
      }
      applied = Math.max(applied, model.size() - random.nextInt(300, 500));
      room.forget(applied);
      int wanted = random.nextInt(applied + 1, model.size());
      assertTrue(
          model.get(wanted).equals(entries.get(TermIndex.valueOf(1, wanted))),
          () -> "entry " + wanted + ", " + seed);
    }
  }

  private LogEntryProto entry(long term, long index, int bytes) {
    LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    if (random.nextInt(100) == 0) {
      return entry.setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(index)).build();
    }
    byte[] data = new byte[bytes];
    random.nextBytes(data);
    return entry
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
        .build();
  }
}
