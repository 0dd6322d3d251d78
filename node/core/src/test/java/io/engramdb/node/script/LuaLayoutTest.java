package io.engramdb.node.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What Java reads and writes in LuaJIT's memory agrees with the C interface. */
class LuaLayoutTest {

  private static final int ALL_RESULTS = -1;
  private static final int GC_COUNT_KIB = 3;
  private static final int GC_STEP = 5;

  private final Lua lua = new Lua(1 << 20, 32 << 20, () -> null);
  private final long stack = lua.main();

  @AfterEach
  void close() {
    lua.close();
  }

  @Test
  void readsEveryType() {
    run(
        "return nil, false, true, 0, -7, 2^31, -1.5, 0/0, 1/0, -1/0, '', 'a\\0b', ' 0x10', {},"
            + " print, function() end, coroutine.create(function() end), newproxy()");
    lua.pushNullPointer(stack);
    int top = lua.top(stack);
    assertEquals(19, top);
    for (int index = -top; index <= top + 2; index++) {
      if (index != 0) {
        assertEquals(c("lua_type", index), lua.type(stack, index));
        assertEquals(c("lua_toboolean", index) != 0, lua.toBoolean(stack, index));
        assertEquals(c("lua_isnumber", index) != 0, lua.isNumber(stack, index));
        assertEquals(c("lua_isstring", index) != 0, lua.isString(stack, index));
        assertEquals(LuaApi.TONUMBER.callNumeric(stack, index), lua.toNumber(stack, index));
      }
    }
    assertEquals("a\0b", lua.text(stack, 12));
    assertEquals("-1.5", lua.text(stack, 7));
    assertEquals("", lua.text(stack, 14));
    assertEquals(0, lua.nativeLength());
  }

  @Test
  void anyBitsArePushedAsANumber() {
    for (long upper = 0xFFF0_0000L; upper <= 0xFFFF_FFFFL; upper += 0x8000) {
      double number = Double.longBitsToDouble(upper << 32);
      lua.push(stack, number);
      assertEquals(Lua.NUMBER, c("lua_type", -1));
      assertEquals(number, LuaApi.TONUMBER.callNumeric(stack, -1));
    }
  }

  @Test
  void stringsOfEveryLengthAndAlignmentPassWithBothAllocators() {
    byte[] text = Lua.ascii("0123456789abcdefghijklmnopqrstuvwxyz\0\377ABCD");
    for (boolean checked : new boolean[] {false, true}) {
      lua.limits().heap().checkAllocations(checked);
      for (int length = 0; length < text.length; length++) {
        lua.push(stack, text, 1, length);
        long address = lua.stringAddress(stack, -1);
        assertEquals(length, lua.nativeLength());
        for (int from = 0; from <= length; from++) {
          for (int spare : new int[] {0, 32}) {
            int count = length - from;
            byte[] copy = new byte[3 + count + spare];
            Lua.appendString(address + from, copy, 3, count);
            assertTrue(Arrays.equals(text, 1 + from, 1 + length, copy, 3, 3 + count));
          }
        }
      }
    }
  }

  @Test
  void pushesGrowTheStack() {
    for (int i = 1; i <= 7000; i++) {
      lua.push(stack, i % 2 == 0);
    }
    assertEquals(7000, c("lua_gettop", 0));
    for (int i = 1; i <= 7000; i++) {
      assertEquals(1 - i % 2, c("lua_toboolean", i));
    }
    assertTrue(lua.reserve(stack, 1000));
    assertFalse(lua.reserve(stack, 1001));
    lua.top(stack, 1);
    lua.top(stack, 2);
    assertEquals(Lua.NIL, c("lua_type", 2));
  }

  @Test
  void entriesAreInTheOrderOfNext() {
    run("local t = {[0] = 5, 1, nil, 3, a = 4, b = 5, [-1] = 6, [0.5] = 7} t.a = nil return t");
    LuaLayout.Entries entries = lua.entries(stack, 1);
    lua.pushNil(stack);
    for (int position = 0; position < entries.positions(); position++) {
      if (entries.value(position) != LuaLayout.NIL) {
        assertTrue(lua.next(stack, 1));
        lua.pushValue(stack, entries.key(position));
        lua.pushValue(stack, entries.value(position));
        assertEquals(1, (int) LuaApi.RAWEQUAL.call(stack, 2, 4));
        assertEquals(1, (int) LuaApi.RAWEQUAL.call(stack, 3, 5));
        lua.top(stack, 2);
      }
    }
    assertFalse(lua.next(stack, 1));
  }

  /** The size of the array part decides the length of a table with holes. */
  @Test
  void aNewArrayIsAsLargeAsOneThatGrew() {
    lua.newTable(stack, 0, 0);
    for (int elements = 0; elements <= 130; elements++) {
      lua.newArray(stack, elements);
      assertEquals(lua.entries(stack, 1).arraySize(), lua.entries(stack, 2).arraySize());
      lua.rawSet(stack, 1, elements + 1);
      assertFalse(lua.mayHaveFields(stack, 1));
    }
  }

  @Test
  void storedElementsSurviveTheIncrementalCollector() {
    int elements = 2000;
    run("local ballast = {} for i = 1, 3000 do ballast[i] = {} end return ballast");
    lua.newArray(stack, elements);
    lua.pushCopy(stack, 2);
    lua.rawSet(stack, 1, 3000);
    long table = lua.entries(stack, 1).value(3000);
    int barriers = 0;
    for (int i = 1; i <= elements; i++) {
      LuaApi.GC.call(stack, GC_STEP, 0);
      lua.push(stack, "element " + i);
      barriers += LuaLayout.needsWriteBarrier(table) ? 1 : 0;
      lua.rawSet(stack, 2, i);
    }
    assertTrue(barriers > 0);
    for (int i = 1; i <= elements; i++) {
      lua.rawGet(stack, 2, i);
      assertEquals("element " + i, lua.text(stack, -1));
      lua.pop(stack, 1);
    }
  }

  @Test
  void collectingBetweenScriptsBoundsGarbage() {
    LuaHeap heap = lua.limits().heap();
    long peak = 0;
    for (int i = 0; i < 5000; i++) {
      lua.push(stack, i + "x".repeat(1000));
      lua.pop(stack, 1);
      heap.collectIfDue();
      int usedKib = (int) LuaApi.GC.call(stack, GC_COUNT_KIB);
      assertEquals(usedKib, heap.lastUsedBytes() >> 10);
      peak = Math.max(peak, heap.lastUsedBytes());
    }
    assertTrue(peak > 256 << 10 && peak < 512 << 10, peak + " bytes");
  }

  private void run(String source) {
    assertTrue(lua.load(stack, Lua51Source.verbatim(Lua.ascii(source)), "test"));
    assertTrue(lua.call(0, ALL_RESULTS, 0));
  }

  private int c(String function, int index) {
    return (int) LuaApi.invoke(LuaNativeLibrary.find(function).address(), stack, index, 0, 0, 0);
  }
}
