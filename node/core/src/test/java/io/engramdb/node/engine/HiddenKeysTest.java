package io.engramdb.node.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A key's slot is its first byte here. The shard owns slot 'o' and imports slot 'i'. */
@NullMarked
class HiddenKeysTest {
  private final Keyspaces keyspaces = new Keyspaces(1, (key, offset, _) -> key[offset]);
  private final Keyspace db = keyspaces.database(0);

  @BeforeEach
  void beginImport() {
    Move arriving = new Move(SlotSet.of('i', 'i'), "source", "id");
    keyspaces.slots().load(ShardSlots.words(SlotSet.of('o', 'o'), null, arriving, false));
    keyspaces.beginCommand(0, ExpiryMode.PRIMARY, false);
  }

  private void takeSlots() {
    keyspaces.slots().load(ShardSlots.words(SlotSet.ALL, null, null, false));
  }

  /** Adds a hash that expires together with its field. */
  private Entry add(String name, long expireAtMs) {
    byte[] key = name.getBytes(UTF_8);
    HashValue hash = new HashValue();
    hash.put(ByteRange.of(key), ByteRange.of(key), new ValueLimits());
    hash.expireAt(ByteRange.of(key), expireAtMs);
    Entry entry = db.add(key, 0, key.length, hash);
    db.expireAt(entry, expireAtMs);
    return entry;
  }

  @Test
  void importedKeysCountOnceTheirSlotIsOwned() {
    add("own", 1000);
    assertEquals(new KeyCounts(1, 1, 1, 1000), db.visibleCounts());
    db.expireAt(add("i1", 9000), 3000);
    db.clearExpiry(add("i2", 9000));
    db.remove(add("i3", 9000));
    assertEquals(new KeyCounts(1, 1, 1, 1000), db.visibleCounts());
    assertEquals(List.of(), db.keysInSlot('i', 10, _ -> {}));
    takeSlots();
    assertEquals(new KeyCounts(3, 2, 3, 2000), db.visibleCounts());
    assertEquals(2, db.countInSlot('i'));
    keyspaces.endCommand();
    db.validate();
  }

  @Test
  void randomFindsTheOnlyVisibleKey() {
    Random random = new Random(1);
    for (int i = 0; i < 30_000; i++) {
      add("i" + i, 1000);
    }
    assertNull(db.random(random));
    byte[] own = add("own", 1000).key();
    for (int i = 0; i < 20; i++) {
      assertArrayEquals(own, db.random(random).key());
    }
  }

  @Test
  void importedKeysDoNotExpireBeforeTheirSlotIsOwned() {
    add("own", 1000);
    add("imported", 2000);
    keyspaces.beginCommand(3000, ExpiryMode.PRIMARY, false);
    assertEquals(1, db.expireDue(10));
    List<Entry> listed = new ArrayList<>();
    db.forEach(listed::add);
    assertEquals(List.of(), listed);
    assertEquals(1, db.size());
    takeSlots();
    assertEquals(1, db.expireDue(10));
  }
}
