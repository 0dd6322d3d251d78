package io.engramdb.node.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.InlineEncoder;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Small collections are bytes in the arena, and handlers can treat them as objects. */
class InlineCollectionsTest {
  private final ValueLimits limits = new ValueLimits();
  private final Keyspaces keyspaces = new Keyspaces(1, null);
  private final Keyspace database = keyspaces.database(0);

  @BeforeEach
  void beginCommand() {
    keyspaces.beginCommand(0, ExpiryMode.PRIMARY, true);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }

  private static Value empty(int kind) {
    return switch (kind % 4) {
      case 0 -> new HashValue();
      case 1 -> new SetValue();
      case 2 -> new SortedSetValue();
      default -> new ListValue();
    };
  }

  private Entry add(String key, Value value) {
    return database.add(bytes(key), 0, key.length(), value);
  }

  private Entry find(String key) {
    return database.find(bytes(key));
  }

  /** Adds the element if it is absent, and removes it otherwise. */
  private void toggle(Value value, String element) {
    byte[] text = bytes(element);
    ByteRange range = ByteRange.of(text);
    if (value instanceof HashValue hash && !hash.remove(range)) {
      hash.put(range, range, limits);
    } else if (value instanceof SetValue set && !set.remove(range)) {
      set.add(range, limits);
    } else if (value instanceof SortedSetValue set && !set.remove(text, 0, text.length)) {
      set.add(text, 0, text.length, text.length, limits);
    } else if (value instanceof ListValue list && list.remove(range, 1, false) == 0) {
      list.growing(text.length, 1, limits);
      list.pushTail(range, limits);
    }
  }

  private void addHash(String key, String field) {
    Entry entry = add(key, new HashValue());
    database.edit(entry);
    toggle(entry.value(), field);
    keyspaces.endCommand();
  }

  private int fields(String key) {
    return ((HashValue) find(key).peekValue()).size();
  }

  @Test
  void newCollectionsLeaveNeitherObjectsNorGarbage() {
    for (int i = 0; i < 20; i++) {
      Value value = empty(i);
      database.edit(add("key" + i, value));
      toggle(value, "a rather long element");
      keyspaces.endCommand();
      assertArrayEquals(ValueCodec.encode(value), find("key" + i).encode());
      assertEquals(value.type(), find("key" + i).type());
    }
    assertEquals(0, database.table().objectBytes);
    assertEquals(0, database.table().records.garbageBytes());
  }

  @Test
  void handlesOfOneKeyShareItsObject() {
    addHash("other", "a");
    addHash("key", "a");
    find("other").value();
    Entry first = find("key");
    Entry second = find("key");
    Value value = first.value();
    assertSame(value, second.value());
    database.edit(second);
    toggle(value, "b");
    keyspaces.endCommand();
    assertEquals(2, fields("key"));
  }

  @Test
  void aCommandMayEditManyKeysInAnyOrder() {
    List<Value> held = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      addHash("key" + i, "a");
    }
    for (int i = 0; i < 50; i++) {
      held.add(find("key" + i).value());
      database.edit(find("key" + i));
    }
    held.forEach(value -> toggle(value, "b"));
    keyspaces.endCommand();
    for (int i = 0; i < 50; i++) {
      assertEquals(2, fields("key" + i));
    }
  }

  @Test
  void aSnapshotSeesTheValueBeforeItsEdit() {
    addHash("key", "a");
    List<Integer> seen = new ArrayList<>();
    SnapshotWalk walk =
        SnapshotWalk.begin(
            keyspaces, (_, entry, _) -> seen.add(((HashValue) entry.peekValue()).size()));
    Value value = find("key").value();
    database.edit(find("key"));
    toggle(value, "b");
    keyspaces.endCommand();
    assertTrue(walk.step(100));
    assertEquals(List.of(1), seen);
    assertEquals(2, fields("key"));
  }

  @Test
  void aHashWithAnExpiringFieldBecomesAnObject() {
    addHash("key", "a");
    database.edit(find("key"));
    ((HashValue) find("key").value()).expireAt(ByteRange.of(bytes("a")), 1000);
    keyspaces.endCommand();
    assertFalse(find("key").isInlineCollection());
    assertEquals(1000, database.nextExpiryMs());
    KeyspaceValidator.validate(keyspaces);
  }

  @Test
  void randomEditsAcrossTheSizeLimitMatchPlainObjects() {
    SplittableRandom random = new SplittableRandom(27);
    Map<String, Value> model = new HashMap<>();
    int[] changesOfForm = new int[4];
    for (int step = 0; step < 20_000; step++) {
      int number = random.nextInt(24);
      String key = "key" + number;
      if (!model.containsKey(key)) {
        model.put(key, empty(number));
        add(key, empty(number));
      }
      // About half of the elements are present, which is near the limit.
      int bytesEach = number % 4 == 0 ? 64 : 32;
      String element =
          String.format(
              Locale.ROOT,
              "x%026d",
              random.nextInt(2 * InlineEncoder.MAX_CONTENT_BYTES / bytesEach + 4));
      Entry entry = find(key);
      boolean wasInline = entry.isInlineCollection();
      database.edit(entry);
      toggle(entry.value(), element);
      toggle(model.get(key), element);
      keyspaces.endCommand();
      assertArrayEquals(ValueCodec.encode(model.get(key)), find(key).encode(), key);
      changesOfForm[number % 4] += wasInline == find(key).isInlineCollection() ? 0 : 1;
    }
    KeyspaceValidator.validate(keyspaces);
    for (int changes : changesOfForm) {
      assertTrue(changes > 10, "only " + changes + " changes between inline and object");
    }
  }
}
