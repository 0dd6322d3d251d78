package io.engramdb.node.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Scripts hash encoded tables, so the order of keys must not change between versions. */
class TableOrderTest {

  private final Lua lua = new Lua(1 << 20, 32 << 20, () -> null);
  private final long stack = lua.main();

  @AfterEach
  void close() {
    lua.close();
  }

  @Test
  void stringsFollowTheModel() {
    Random random = new Random(1);
    for (int round = 0; round < 300; round++) {
      SortedSet<String> keys = new TreeSet<>();
      for (int i = random.nextInt(round % 10 == 0 ? 1000 : 40); i > 0; i--) {
        StringBuilder key = new StringBuilder("prefix:".repeat(random.nextInt(3)));
        for (int length = random.nextInt(round % 2 == 0 ? 10 : 4); length > 0; length--) {
          key.append("\0a\177\200\377".charAt(random.nextInt(5)));
        }
        keys.add(key.toString());
      }
      List<String> shuffled = new ArrayList<>(keys);
      Collections.shuffle(shuffled, random);
      lua.newTable(stack, 0, 0);
      for (String key : shuffled) {
        lua.push(stack, "value");
        lua.setRawField(stack, 1, Lua.ascii(key));
      }
      assertEquals(model(keys), traverse());
    }
  }

  @Test
  void numbersComeFirstInAscendingOrder() {
    lua.newTable(stack, 2, 0);
    for (double key : new double[] {1000, 2, 1.5, 0, -3, 1}) {
      lua.push(stack, key);
      lua.push(stack, true);
      lua.rawSet(stack, 1);
    }
    lua.push(stack, false);
    lua.setRawField(stack, 1, Lua.ascii("a"));
    assertEquals(List.of("-3", "0", "1", "1.5", "2", "1000", "a"), traverse());
  }

  @Test
  void manyNumbersAscendToo() {
    double[] keys = new Random(1).doubles(500, -1e6, 1e6).toArray();
    lua.newTable(stack, 0, 0);
    for (double key : keys) {
      lua.push(stack, key);
      lua.push(stack, true);
      lua.rawSet(stack, 1);
    }
    assertEquals(
        Arrays.stream(keys).sorted().mapToObj(key -> LuaNumbers.general(key, 14)).toList(),
        traverse());
  }

  private List<String> traverse() {
    List<String> keys = new ArrayList<>();
    TableOrder order = new TableOrder(lua, stack);
    lua.pushNil(stack);
    while (order.next()) {
      keys.add(lua.text(stack, -2));
      lua.pop(stack, 1);
    }
    lua.top(stack, 0);
    return keys;
  }

  private static List<String> model(SortedSet<String> keys) {
    int size = 1;
    while (size < keys.size()) {
      size *= 2;
    }
    String[] slots = new String[size];
    boolean[] atHome = new boolean[size];
    for (String key : keys) {
      int hash = key.length();
      for (int i = key.length() - 1; i >= 0; i--) {
        hash ^= (hash << 5) + (hash >>> 2) + key.charAt(i);
      }
      int home = hash & (size - 1);
      String loser = atHome[home] ? key : slots[home];
      if (!atHome[home]) {
        slots[home] = key;
        atHome[home] = true;
      }
      if (loser != null) {
        slots[Arrays.asList(slots).lastIndexOf(null)] = loser;
      }
    }
    return Arrays.stream(slots).filter(Objects::nonNull).toList();
  }
}
