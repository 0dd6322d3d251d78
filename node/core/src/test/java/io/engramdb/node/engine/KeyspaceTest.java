package io.engramdb.node.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.ChunkedBytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.records.Records;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.DecimalLong;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.engine.value.ValueType;
import io.engramdb.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyspaceTest {

  private static final int LONG_BYTES = Records.MAX_STRING_BYTES + 1;
  private static final long NOW_MS = 1_000_000;

  private final Keyspaces keyspaces = new Keyspaces(2, null);
  private final Keyspace db = keyspaces.database(0);

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static StringValue string(String text) {
    return new StringValue(bytes(text), 0, text.length());
  }

  private Entry put(String key, String value) {
    return db.put(bytes(key), 0, key.length(), string(value));
  }

  private void begin(long nowMs, ExpiryMode mode) {
    keyspaces.beginCommand(nowMs, mode, true);
  }

  private static final class Recorder implements KeyspaceObserver {
    final List<String> expired = new ArrayList<>();
    int touchedAll;

    @Override
    public void touched(int database, int hash) {}

    @Override
    public void touchedAll(int database) {
      touchedAll++;
    }

    @Override
    public void changing(int database, Entry entry) {}

    @Override
    public void changingUnwatched(int database, Entry entry) {}

    @Override
    public void changingAll(int database) {}

    @Override
    public void expired(int database, byte[] key) {
      expired.add(new String(key, StandardCharsets.UTF_8));
    }
  }

  @Test
  void aPrimaryRemovesAnExpiredKeyAndSaysSoWithoutCountingAChange() {
    Recorder recorder = new Recorder();
    keyspaces.observe(recorder);
    begin(NOW_MS, ExpiryMode.PRIMARY);
    db.expireAt(put("k", "v"), NOW_MS + 10);
    begin(NOW_MS + 9, ExpiryMode.PRIMARY);
    assertNotNull(db.find(bytes("k")));
    long changes = keyspaces.changeCount();
    begin(NOW_MS + 10, ExpiryMode.PRIMARY);
    assertNull(db.find(bytes("k")));
    assertEquals(List.of("k"), recorder.expired);
    assertEquals(changes, keyspaces.changeCount());
    assertEquals(0, db.size());
    assertEquals(0, keyspaces.dataSizeBytes());
  }

  @Test
  void aReplicaHidesAnExpiredKeyAndReplaySeesIt() {
    begin(NOW_MS, ExpiryMode.REPLAY);
    db.expireAt(put("k", "v"), NOW_MS + 10);
    begin(NOW_MS + 10, ExpiryMode.REPLICA_READ);
    assertNull(db.find(bytes("k")));
    assertNotNull(db.random(new Random(1)));
    assertEquals(1, db.size());
    begin(NOW_MS + 10, ExpiryMode.REPLAY);
    assertNotNull(db.find(bytes("k")));
    KeyspaceValidator.validate(keyspaces);
  }

  @Test
  void wholeDatabaseReadsAreReported() {
    Recorder recorder = new Recorder();
    keyspaces.observe(recorder);
    db.scan(0, entry -> {});
    db.forEach(entry -> {});
    db.random(new Random(1));
    db.countKeys();
    assertEquals(4, recorder.touchedAll);
  }

  @Test
  void clearingLeavesTheOtherDatabaseAlone() {
    put("k", "v");
    keyspaces.database(1).put(bytes("j"), 0, 1, string("a longer value"));
    long before = keyspaces.dataSizeBytes();
    assertEquals(1, db.clear());
    assertTrue(keyspaces.dataSizeBytes() > 0 && keyspaces.dataSizeBytes() < before);
    KeyspaceValidator.validate(keyspaces);
    assertEquals(1, keyspaces.database(1).clear());
    assertEquals(0, keyspaces.dataSizeBytes());
    KeyspaceValidator.validate(keyspaces);
  }

  @Test
  void keysAreCountedPerSlot() {
    Keyspaces sliced = new Keyspaces(1, (key, offset, length) -> key[offset] & 0xFF);
    Keyspace database = sliced.database(0);
    Entry a = database.put(bytes("a1"), 0, 2, string("v"));
    database.put(bytes("a2"), 0, 2, string("v"));
    database.put(bytes("b1"), 0, 2, string("v"));
    assertEquals(2, database.countInSlot('a'));
    assertEquals(2, database.keysInSlot('a', 10, _ -> {}).size());
    assertEquals(1, database.keysInSlot('a', 1, _ -> {}).size());
    KeyspaceValidator.validate(sliced);
    database.remove(a);
    assertEquals(1, database.countInSlot('a'));
    database.clear();
    assertEquals(0, database.countInSlot('b'));
    KeyspaceValidator.validate(sliced);
  }

  @Test
  void theMemoryAccountIsExactAfterAnySequenceOfChanges() {
    long seed = Seeds.orRandom();
    Random random = new Random(seed);
    ValueLimits limits = new ValueLimits();
    limits.hashPackedEntries = 8;
    limits.listChunkLimit = 4;
    limits.setPackedEntries = 8;
    limits.sortedSetPackedEntries = 8;
    for (int i = 0; i < 40_000; i++) {
      begin(NOW_MS + i / 100, ExpiryMode.PRIMARY);
      for (int j = random.nextInt(30); j >= 0; j--) {
        change(keyspaces.database(random.nextInt(2)), random, limits);
      }
      if (random.nextInt(500) == 0) {
        keyspaces.swap(0, 1);
      }
      if (random.nextInt(3000) == 0) {
        db.clear();
      }
      keyspaces.endCommand();
      if (i % 1000 == 0) {
        validate(seed);
      }
    }
    validate(seed);
  }

  private void validate(long seed) {
    try {
      KeyspaceValidator.validate(keyspaces);
    } catch (Error violation) {
      throw new AssertionError("-Dseed=" + seed, violation);
    }
  }

  private static void change(Keyspace database, Random random, ValueLimits limits) {
    byte[] key = bytes("key:" + random.nextInt(200));
    byte[] value = bytes("v".repeat(random.nextInt(100)));
    Entry entry = database.find(key);
    if (entry == null) {
      database.add(key, 0, key.length, newValue(random, value));
      return;
    }
    switch (random.nextInt(10)) {
      case 0 -> database.remove(entry);
      case 1 -> database.expireAt(entry, NOW_MS + random.nextInt(500));
      case 2 -> database.clearExpiry(entry);
      case 3 -> database.replace(entry, new StringValue(value, 0, value.length));
      case 4, 5 -> {
        if (entry.type() == ValueType.STRING) {
          assign(database, entry, random, value);
        }
      }
      default -> {
        if (entry.value() instanceof StringValue string) {
          database.edit(entry, string);
          string.append(value, 0, value.length / 4);
          return;
        }
        database.edit(entry);
        if (entry.value() instanceof HashValue hash) {
          ByteRange name = ByteRange.of(bytes("f" + random.nextInt(20)));
          if (random.nextInt(3) == 0) {
            hash.remove(name);
          } else {
            hash.put(name, ByteRange.of(value), limits);
          }
        } else {
          changeCollection(entry.value(), bytes("m" + random.nextInt(40)), random, limits);
        }
      }
    }
  }

  private static void assign(Keyspace database, Entry entry, Random random, byte[] value) {
    long number = random.nextInt(1000);
    byte[] expected = random.nextBoolean() ? value : DecimalLong.bytes(number);
    if (expected == value) {
      database.assign(entry, value, 0, value.length);
    } else {
      database.assign(entry, number);
    }
    assertArrayEquals(expected, ((StringValue) entry.value()).toArray());
  }

  private static Value newValue(Random random, byte[] text) {
    return switch (random.nextInt(5)) {
      case 0 -> new HashValue();
      case 1 -> new ListValue();
      case 2 -> new SetValue();
      case 3 -> new SortedSetValue();
      default -> new StringValue(text, 0, text.length);
    };
  }

  private static void changeCollection(
      Value value, byte[] member, Random random, ValueLimits limits) {
    ByteRange range = ByteRange.of(member);
    boolean adds = random.nextInt(3) > 0;
    if (value instanceof ListValue list) {
      if (adds) {
        list.growing(member.length, 1, limits);
        list.pushHead(range, limits);
      } else {
        list.removeTail(Math.min(2, list.size()));
        list.shrunk(limits);
      }
    } else if (value instanceof SetValue set) {
      if (adds) {
        set.add(range, limits);
      } else {
        set.remove(range);
      }
    } else if (value instanceof SortedSetValue sorted) {
      if (sorted.contains(member, 0, member.length)) {
        sorted.remove(member, 0, member.length);
      } else {
        sorted.add(member, 0, member.length, random.nextInt(20), limits);
      }
    }
  }

  @Test
  void whatIsDoneToAStringInPartStays() {
    begin(NOW_MS, ExpiryMode.PRIMARY);
    put("k", "ab");
    Entry entry = db.find(bytes("k"));
    assertNotNull(entry);
    assertTrue(entry.isShortString());
    StringValue string = (StringValue) entry.value();
    assertThrows(Invariant.InvariantViolation.class, () -> db.edit(entry));
    db.edit(entry, string);
    string.append(bytes("cd"), 0, 2);
    string.append(bytes("ef"), 0, 2);
    keyspaces.endCommand();
    assertArrayEquals(bytes("abcdef"), ((StringValue) entry.value()).toArray());
    assertEquals("raw", entry.value().encoding());
    db.assign(entry, bytes("xy"), 0, 2);
    keyspaces.endCommand();
    assertArrayEquals(bytes("xy"), ((StringValue) entry.value()).array());
    KeyspaceValidator.validate(keyspaces);
  }

  private Entry putLong(String key, char filler) {
    put(key, String.valueOf(filler).repeat(LONG_BYTES));
    keyspaces.endCommand();
    return db.find(bytes(key));
  }

  private static byte[] chunkOf(Entry entry, int position) {
    return entry.stringObject().pieceAt(position).array();
  }

  @Test
  void aWriteToAPinnedStringCopiesOnlyItsChunkAndOnlyOnce() {
    begin(NOW_MS, ExpiryMode.PRIMARY);
    Entry entry = putLong("k", '1');
    StringValue string = entry.stringObject();
    ChunkedBytes pinned = string.chunks().pin().bytes();
    assertTrue(db.copiedByWrite(entry, 1, 2) >= ChunkedBytes.CHUNK_BYTES);

    db.edit(entry, string);
    string.writeAt(1, bytes("7"), 0, 1);

    assertArrayEquals(bytes("1".repeat(LONG_BYTES)), pinned.toArray(0, LONG_BYTES));
    assertArrayEquals(bytes("171"), string.toArray(0, 3));
    assertSame(pinned.chunkAt(LONG_BYTES - 1), chunkOf(entry, LONG_BYTES - 1));
    assertEquals(0, db.copiedByWrite(entry, 1, 2));
  }

  @Test
  void aLongStringIsOverwrittenInPlaceUnlessItIsPinned() {
    begin(NOW_MS, ExpiryMode.PRIMARY);
    Entry entry = putLong("k", '1');
    byte[] first = chunkOf(entry, 0);
    entry.stringObject().chunks().pin().close();
    db.assign(entry, bytes("2".repeat(LONG_BYTES)), 0, LONG_BYTES);
    assertSame(first, chunkOf(entry, 0));

    ChunkedBytes pinned = entry.stringObject().chunks().pin().bytes();
    db.assign(entry, bytes("3".repeat(LONG_BYTES)), 0, LONG_BYTES);
    assertArrayEquals(bytes("2".repeat(LONG_BYTES)), pinned.toArray(0, LONG_BYTES));
  }

  @Test
  void aRemovedStringLeavesItsChunksToTheNextUnlessSomebodyMayHaveKeptIt() {
    keyspaces.reuseChunks(CommandMemory.detached().chunkPool());
    begin(NOW_MS, ExpiryMode.PRIMARY);
    Entry exposed = putLong("exposed", '1');
    StringValue kept = (StringValue) exposed.value();
    db.remove(exposed);
    Entry pinned = putLong("pinned", '1');
    var _ = pinned.stringObject().chunks().pin();
    db.remove(pinned);
    assertEquals(0, keyspaces.chunkPool().size());
    assertArrayEquals(bytes("1".repeat(LONG_BYTES)), kept.toArray());

    Entry removed = putLong("removed", '2');
    StringValue stale = removed.stringObject();
    byte[] first = chunkOf(removed, 0);
    db.remove(removed);
    Entry next = put("next", "");
    db.assign(next, bytes("3".repeat(LONG_BYTES)), 0, LONG_BYTES);

    assertSame(first, chunkOf(next, 0));
    assertThrows(IndexOutOfBoundsException.class, stale::toArray);
  }

  @Test
  void anAccessEndsTheIdleTimeUnlessTheClientAskedNotTo() {
    begin(NOW_MS, ExpiryMode.PRIMARY);
    put("k", "v");
    keyspaces.beginCommand(NOW_MS + 5000, ExpiryMode.PRIMARY, false);
    Entry entry = db.read(bytes("k"), 0, 1);
    assertNotNull(entry);
    assertEquals(5, db.idleSeconds(entry));
    begin(NOW_MS + 5000, ExpiryMode.PRIMARY);
    db.peek(bytes("k"), 0, 1);
    assertEquals(5, db.idleSeconds(entry));
    db.assign(entry, 1);
    keyspaces.endCommand();
    assertEquals(0, db.idleSeconds(entry));
    assertFalse(entry.expires());
  }
}
