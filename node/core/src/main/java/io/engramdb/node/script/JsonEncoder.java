package io.engramdb.node.script;

import io.engramdb.node.script.CjsonLibrary.InvalidNumbers;
import io.engramdb.node.script.LuaLibrary.Failure;

/** Writes the Lua value on top of a stack as JSON. */
final class JsonEncoder {

  private static final int PLACES_PER_LEVEL = 6;
  private static final int NO_ARRAY = -1;

  private final Lua lua;
  private final CjsonLibrary settings;
  private final long stack;
  private final ByteSink out;

  JsonEncoder(Lua lua, CjsonLibrary settings, long stack) {
    this.lua = lua;
    this.out = new ByteSink(lua);
    this.settings = settings;
    this.stack = stack;
  }

  /** Pushes the text. */
  void encode() {
    if (!scalar()) {
      table(1);
    }
    out.push(stack);
  }

  /** Writes the value on top, which stays, unless it is a table. */
  private boolean scalar() {
    lua.limits().checkTime();
    switch (lua.type(stack, -1)) {
      case Lua.STRING -> string(-1);
      case Lua.NUMBER -> number(lua.toNumber(stack, -1));
      case Lua.BOOLEAN -> out.write(lua.toBoolean(stack, -1) ? "true" : "false");
      case Lua.TABLE -> {
        return false;
      }
      case Lua.NIL -> out.write("null");
      default -> {
        if (!lua.isNullPointer(stack, -1)) {
          throw unsupported("type not supported");
        }
        out.write("null");
      }
    }
    return true;
  }

  private Failure unsupported(String why) {
    return new Failure("Cannot serialise " + lua.typeName(stack, -1) + ": " + why);
  }

  /**
   * Writes the table on top. Calls itself for tables inside, and only itself: the stack is short.
   */
  private void table(int depth) {
    if (depth > settings.encodeDepth || !lua.reserve(stack, PLACES_PER_LEVEL)) {
      throw new Failure("Cannot serialise, excessive nesting (" + depth + ")");
    }
    boolean marked = settings.isMarkedArray(stack);
    int length = marked ? (int) LuaApi.OBJLEN.call(stack, -1) : arrayLength();
    boolean array = marked || length > 0;
    TableOrder fields = array ? null : new TableOrder(lua, stack);
    out.write(array ? '[' : '{');
    if (!array) {
      lua.pushNil(stack);
    }
    for (int i = 1; fields == null ? i <= length : fields.next(); i++) {
      if (i > 1) {
        out.write(',');
      }
      if (array) {
        lua.rawGet(stack, -1, i);
      } else {
        key();
      }
      if (!scalar()) {
        table(depth + 1);
      }
      lua.pop(stack, 1);
    }
    out.write(array ? ']' : '}');
  }

  /** The largest index if all keys are positive integers and not too far apart; else not one. */
  private int arrayLength() {
    double largest = 0;
    int items = 0;
    LuaLayout.Entries entries = lua.entries(stack, -1);
    for (int position = 0; position < entries.positions(); position++) {
      if (entries.value(position) == LuaLayout.NIL) {
        continue;
      }
      long key = entries.key(position);
      double index = LuaLayout.isNumber(key) ? LuaLayout.number(key) : 0;
      if (index < 1 || index != Math.floor(index) || index > Integer.MAX_VALUE) {
        return NO_ARRAY;
      }
      largest = Math.max(largest, index);
      items++;
      lua.limits().checkTime();
    }
    boolean sparse =
        settings.sparseRatio > 0
            && largest > (double) items * settings.sparseRatio
            && largest > settings.sparseSafe;
    if (sparse) {
      if (!settings.sparseConverted) {
        throw unsupported("excessively sparse array");
      }
      return NO_ARRAY;
    }
    return (int) largest;
  }

  /** Writes the key below the top. */
  private void key() {
    switch (lua.type(stack, -2)) {
      case Lua.STRING -> string(-2);
      case Lua.NUMBER -> {
        out.write('"');
        number(lua.toNumber(stack, -2));
        out.write('"');
      }
      default -> {
        lua.pop(stack, 1);
        throw unsupported("table key must be a number or string");
      }
    }
    out.write(':');
  }

  private void number(double value) {
    if (Double.isNaN(value) || Double.isInfinite(value)) {
      if (settings.encodeInvalid == InvalidNumbers.REFUSED) {
        throw new Failure("Cannot serialise number: must not be NaN or Inf");
      }
      if (settings.encodeInvalid == InvalidNumbers.AS_NULL) {
        out.write("null");
        return;
      }
    }
    LuaNumbers.writeGeneral(value, settings.precision, out);
  }

  private void string(int index) {
    long address = lua.stringAddress(stack, index);
    int length = lua.stringLength();
    out.write('"');
    int copied = 0;
    for (int i = 0; i < length; i++) {
      int b = LuaApi.byteAt(address + i);
      if (b < ' ' || b == '"' || b == '\\' || b == '/' || b == 0x7F) {
        out.writeNative(address + copied, address + i);
        escape(b);
        copied = i + 1;
      }
    }
    out.writeNative(address + copied, address + length);
    out.write('"');
  }

  private void escape(int b) {
    out.write('\\');
    switch (b) {
      case '"', '\\', '/' -> out.write(b);
      case '\b' -> out.write('b');
      case '\t' -> out.write('t');
      case '\n' -> out.write('n');
      case '\f' -> out.write('f');
      case '\r' -> out.write('r');
      default -> {
        out.write("u00");
        out.write(Character.forDigit(b >> 4, 16));
        out.write(Character.forDigit(b & 0xF, 16));
      }
    }
  }
}
