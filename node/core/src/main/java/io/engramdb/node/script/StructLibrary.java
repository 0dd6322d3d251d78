package io.engramdb.node.script;

import static io.engramdb.node.script.LuaApi.byteAt;

import java.nio.ByteOrder;

/** The table {@code struct}: numbers and strings from and to bytes, after a format. */
final class StructLibrary extends LuaLibrary {

  private static final int MAX_INTEGER_BYTES = 32;
  private static final int MAX_ALIGNMENT = 8;
  private static final int INT_BYTES = 4;
  private static final int LONG_BYTES = 8;

  /** A string argument, read in place: a call must not cost more for bytes that it does not use. */
  private record Data(long address, long length) {}

  /** A format that is being read. It ends at its first zero byte. */
  private final class Format {
    private final String function;
    private long at;
    private boolean little = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
    private int alignment = 1;

    // The option that was read last.
    private char option;
    private int size;

    Format(long address, String function) {
      this.at = address;
      this.function = function;
    }

    boolean next() {
      if (byteAt(at) == 0) {
        return false;
      }
      lua.limits().checkTime();
      option = (char) byteAt(at++);
      size =
          switch (option) {
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> 2;
            case 'l', 'L', 'T' -> LONG_BYTES;
            case 'f' -> Float.BYTES;
            case 'd' -> Double.BYTES;
            case 'c' -> number(1);
            case 'i', 'I' -> integerSize();
            default -> 0;
          };
      return true;
    }

    private int integerSize() {
      int bytes = number(INT_BYTES);
      if (bytes > MAX_INTEGER_BYTES) {
        throw new Failure(
            "integral size " + bytes + " is larger than limit of " + MAX_INTEGER_BYTES);
      }
      return bytes;
    }

    private int number(int otherwise) {
      long from = at;
      long value = 0;
      while (Character.isDigit(byteAt(at))) {
        value = value * 10 + byteAt(at++) - '0';
        if (value > Integer.MAX_VALUE) {
          throw new Failure("integral size overflow");
        }
      }
      return at == from ? otherwise : (int) value;
    }

    /** Bytes between that many bytes and where this option begins. */
    int padding(int used) {
      if (size == 0 || option == 'c') {
        return 0;
      }
      int unit = Math.min(size, alignment);
      return unit - (used & unit - 1) & unit - 1;
    }

    void control() {
      switch (option) {
        case ' ' -> {}
        case '>' -> little = false;
        case '<' -> little = true;
        case '!' -> {
          int wanted = number(MAX_ALIGNMENT);
          if (wanted <= 0 || (wanted & wanted - 1) != 0) {
            throw new Failure("alignment " + wanted + " is not a power of 2");
          }
          alignment = wanted;
        }
        default -> throw bad(1, function, "invalid format option '" + option + "'");
      }
    }
  }

  StructLibrary(Lua lua) {
    super(lua);
  }

  @Override
  void pushTable() {
    lua.newTable(lua.main(), 0, 4);
    put("pack", this::pack);
    put("unpack", this::unpack);
    put("size", this::size);
  }

  private static Failure bad(int argument, String function, String problem) {
    return new Failure("bad argument #" + argument + " to '" + function + "' (" + problem + ")");
  }

  private void needs(long stack, int argument, String function, boolean number) {
    boolean fits = number ? lua.isNumber(stack, argument) : lua.isString(stack, argument);
    if (!fits) {
      boolean none = argument > lua.top(stack);
      String got = none && argument > 1 ? "nil" : lua.typeName(stack, argument);
      throw bad(argument, function, (number ? "number" : "string") + " expected, got " + got);
    }
  }

  private Format format(long stack, String function) {
    needs(stack, 1, function, false);
    return new Format(lua.stringAddress(stack, 1), function);
  }

  private Data data(long stack, int argument) {
    return new Data(lua.stringAddress(stack, argument), lua.nativeLength());
  }

  // --- pack

  private int pack(long stack) {
    Format format = format(stack, "pack");
    ByteSink out = new ByteSink(lua);
    int argument = 2;
    while (format.next()) {
      for (int i = format.padding(out.size()); i > 0; i--) {
        out.write(0);
      }
      switch (format.option) {
        case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I' -> {
          needs(stack, argument, "pack", true);
          integer(lua.toNumber(stack, argument++), format, out);
        }
        case 'x' -> out.write(0);
        case 'f' -> {
          needs(stack, argument, "pack", true);
          float value = (float) lua.toNumber(stack, argument++);
          put(Float.floatToRawIntBits(value), format, out);
        }
        case 'd' -> {
          needs(stack, argument, "pack", true);
          put(Double.doubleToRawLongBits(lua.toNumber(stack, argument++)), format, out);
        }
        case 'c', 's' -> {
          needs(stack, argument, "pack", false);
          string(data(stack, argument++), argument, format, out);
        }
        default -> format.control();
      }
    }
    out.push(stack);
    return 1;
  }

  private static void string(Data data, int argument, Format format, ByteSink out) {
    long size = format.size == 0 ? data.length() : format.size;
    if (data.length() < size) {
      throw bad(argument, "pack", "string too short");
    }
    out.writeNative(data.address(), data.address() + size);
    if (format.option == 's') {
      out.write(0);
    }
  }

  private static void integer(double value, Format format, ByteSink out) {
    put(LuaNumbers.unsigned(value), format, out);
  }

  private static void put(long bits, Format format, ByteSink out) {
    if (!format.little) {
      out.writeBigEndian(bits, format.size);
      return;
    }
    for (int i = 0; i < format.size; i++) {
      out.write((int) (i >= Long.BYTES ? 0 : bits >>> 8 * i));
    }
  }

  // --- unpack

  private int unpack(long stack) {
    Format format = format(stack, "unpack");
    needs(stack, 2, "unpack", false);
    Data data = data(stack, 2);
    boolean placed = lua.top(stack) >= 3 && lua.type(stack, 3) != Lua.NIL;
    if (placed) {
      needs(stack, 3, "unpack", true);
    }
    double start = placed ? Math.floor(lua.toNumber(stack, 3)) : 1;
    if (!(start >= 1)) {
      throw bad(3, "unpack", "offset must be 1 or greater");
    }
    long at = (long) start - 1;
    int values = 0;
    while (format.next()) {
      at += format.padding((int) Math.min(at, Integer.MAX_VALUE));
      check(at, format.size, data);
      if (!lua.reserve(stack, 4)) {
        throw new Failure("too many results");
      }
      lua.limits().require(stack, 0);
      int from = (int) at;
      switch (format.option) {
        case 'b', 'B', 'h', 'H', 'l', 'L', 'T', 'i', 'I' ->
            lua.push(stack, number(data, from, format));
        case 'x' -> values--;
        case 'f' -> lua.push(stack, (double) Float.intBitsToFloat((int) bits(data, from, format)));
        case 'd' -> lua.push(stack, Double.longBitsToDouble(bits(data, from, format)));
        case 'c' -> values -= counted(stack, data, from, format, values);
        case 's' -> terminated(stack, data, from, format);
        default -> {
          format.control();
          values--;
        }
      }
      values++;
      at += format.size;
    }
    lua.push(stack, (double) (at + 1));
    return values + 1;
  }

  private static void check(long at, long size, Data data) {
    if (size > data.length() || at > data.length() - size) {
      throw bad(2, "unpack", "data string too short");
    }
  }

  /** A string of a given size, or of the size that was read before; returns values it has used. */
  private int counted(long stack, Data data, int from, Format format, int values) {
    int used = 0;
    if (format.size == 0) {
      if (values == 0 || !lua.isNumber(stack, -1)) {
        throw new Failure("format 'c0' needs a previous size");
      }
      double wanted = lua.toNumber(stack, -1);
      lua.pop(stack, 1);
      used = 1;
      check(from, wanted >= 0 && wanted <= data.length() ? (long) wanted : Long.MAX_VALUE, data);
      format.size = (int) wanted;
    }
    lua.pushSlice(stack, data.address() + from, data.address() + from + format.size);
    return used;
  }

  private void terminated(long stack, Data data, int from, Format format) {
    long start = data.address() + from;
    long end = LuaApi.findByte(start, data.address() + data.length(), 0);
    if (end == 0) {
      throw new Failure("unfinished string in data");
    }
    lua.pushSlice(stack, start, end);
    format.size = (int) (end - start + 1);
  }

  private static long bits(Data data, int from, Format format) {
    long value = 0;
    for (int i = 0; i < format.size; i++) {
      int place = format.little ? from + format.size - 1 - i : from + i;
      value = value << 8 | byteAt(data.address() + place);
    }
    return value;
  }

  private static double number(Data data, int from, Format format) {
    long value = bits(data, from, format);
    if (Character.isLowerCase(format.option)) {
      int unused = Long.SIZE - 8 * Math.min(Long.BYTES, format.size);
      return unused == Long.SIZE ? 0 : (double) (value << unused >> unused);
    }
    return value >= 0 ? (double) value : (double) (value >>> 1 | value & 1) * 2;
  }

  // --- size

  private int size(long stack) {
    Format format = format(stack, "size");
    long total = 0;
    while (format.next()) {
      total += format.padding((int) Math.min(total, Integer.MAX_VALUE));
      if (format.option == 's') {
        throw bad(1, "size", "option 's' has no fixed size");
      }
      if (format.option == 'c' && format.size == 0) {
        throw bad(1, "size", "option 'c0' has no fixed size");
      }
      if (!Character.isLetterOrDigit(format.option)) {
        format.control();
      }
      total += format.size;
    }
    lua.push(stack, (double) total);
    return 1;
  }
}
