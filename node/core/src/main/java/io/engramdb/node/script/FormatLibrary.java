package io.engramdb.node.script;

import static io.engramdb.node.script.LuaApi.byteAt;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/**
 * {@code string.format} of Lua 5.1, which formats numbers with the C library. LuaJIT's own code
 * rounds halves differently ({@code %.2f} of 0.125), and quotes other characters for {@code %q}.
 */
final class FormatLibrary extends LuaLibrary {

  private static final String FLAGS = "-+ #0";
  private static final int MAX_SPECIFICATION_BYTES = 32;

  /** Enough for {@code %99.99f} of the largest double. */
  private static final int MAX_ITEM_BYTES = 512;

  /** From this length on, {@code %s} without a precision keeps zero bytes. */
  private static final int LONG_STRING_BYTES = 100;

  /** Linked when the first script needs it. */
  private static final class Snprintf {
    static final MethodHandle OF_LONG = link(ValueLayout.JAVA_LONG);
    static final MethodHandle OF_DOUBLE = link(ValueLayout.JAVA_DOUBLE);

    private static MethodHandle link(ValueLayout value) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(
          linker.defaultLookup().findOrThrow("snprintf"),
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_LONG,
              ValueLayout.ADDRESS,
              value),
          Linker.Option.firstVariadicArg(3));
    }
  }

  private final MemorySegment specification = Arena.ofAuto().allocate(MAX_SPECIFICATION_BYTES);
  private final MemorySegment item = Arena.ofAuto().allocate(MAX_ITEM_BYTES);

  FormatLibrary(Lua lua) {
    super(lua);
  }

  @Override
  void pushTable() {
    lua.newTable(lua.main(), 0, 1);
    put("format", this::format);
  }

  private int format(long stack) {
    checkString(stack, 1);
    long p = lua.stringAddress(stack, 1);
    long end = p + lua.nativeLength();
    ByteSink out = new ByteSink(lua);
    for (int argument = 1; p < end; p++) {
      if (byteAt(p) != '%' || byteAt(++p) == '%') {
        out.write(byteAt(p));
      } else if (++argument > lua.top(stack)) {
        throw argumentFailure(stack, argument, "no value");
      } else {
        String modifiers = modifiers(p);
        p += modifiers.length();
        convert(
            stack, argument, modifiers.isEmpty() ? "%" : "%" + modifiers, (char) byteAt(p), out);
      }
    }
    out.push(stack);
    return 1;
  }

  /** Reads flags, width and precision. Nothing else of the user's format reaches C. */
  private static String modifiers(long start) {
    long p = start;
    while (FLAGS.indexOf(byteAt(p)) >= 0) {
      p++;
    }
    if (p - start > FLAGS.length()) {
      throw new Failure("invalid format (repeated flags)");
    }
    p = skipDigits(p);
    if (byteAt(p) == '.') {
      p = skipDigits(p + 1);
    }
    byte[] text = new byte[(int) (p - start)];
    Lua.copyString(start, text, 0, text.length);
    return new String(text, StandardCharsets.US_ASCII);
  }

  private static long skipDigits(long start) {
    long p = start;
    while (byteAt(p) >= '0' && byteAt(p) <= '9') {
      p++;
    }
    if (p - start > 2) {
      throw new Failure("invalid format (width or precision too long)");
    }
    return p;
  }

  private void convert(long stack, int argument, String prefix, char conversion, ByteSink out) {
    switch (conversion) {
      case 'c' -> printLong(prefix + 'c', (int) checkNumber(stack, argument), out);
      case 'd', 'i' -> {
        long value = LuaReplies.truncated(checkNumber(stack, argument));
        if (prefix.equals("%")) {
          out.writeDecimal(value);
        } else {
          printLong(prefix + "ld", value, out);
        }
      }
      case 'o', 'u', 'x', 'X' ->
          printLong(
              prefix + 'l' + conversion, LuaNumbers.unsigned(checkNumber(stack, argument)), out);
      case 'e', 'E', 'f', 'g', 'G' ->
          printDouble(prefix + conversion, checkNumber(stack, argument), out);
      case 'q', 's' -> {
        checkString(stack, argument);
        long text = lua.stringAddress(stack, argument);
        long length = lua.nativeLength();
        if (conversion == 'q') {
          quote(text, text + length, out);
        } else if (length >= LONG_STRING_BYTES && prefix.indexOf('.') < 0) {
          out.writeNative(text, text + length);
        } else if (prefix.equals("%")) {
          for (long p = text; byteAt(p) != 0; p++) {
            out.write(byteAt(p));
          }
        } else {
          printLong(prefix + 's', text, out);
        }
      }
      default ->
          throw new Failure(
              "invalid option '%"
                  + (conversion == 0 ? "" : String.valueOf(conversion))
                  + "' to 'format'");
    }
  }

  private static void quote(long from, long to, ByteSink out) {
    out.write('"');
    for (long p = from; p < to; p++) {
      switch (byteAt(p)) {
        case '"', '\\', '\n' -> {
          out.write('\\');
          out.write(byteAt(p));
        }
        case '\r' -> out.write("\\r");
        case 0 -> out.write("\\000");
        default -> out.write(byteAt(p));
      }
    }
    out.write('"');
  }

  private void printLong(String form, long value, ByteSink out) {
    specification.setString(0, form);
    try {
      int length = (int) Snprintf.OF_LONG.invokeExact(item, item.byteSize(), specification, value);
      for (int i = 0; i < length && byteAt(item.address() + i) != 0; i++) {
        out.write(byteAt(item.address() + i));
      }
    } catch (Throwable e) {
      throw LuaApi.unchecked(e);
    }
  }

  private void printDouble(String form, double number, ByteSink out) {
    // LuaJIT sets the sign of every NaN, which C would print.
    double value = Double.isNaN(number) ? Double.NaN : number;
    specification.setString(0, form);
    try {
      int length =
          (int) Snprintf.OF_DOUBLE.invokeExact(item, item.byteSize(), specification, value);
      for (int i = 0; i < length; i++) {
        // The JVM sets the C locale from the environment, which may ask for a decimal comma.
        int c = byteAt(item.address() + i);
        out.write(c == ',' ? '.' : c);
      }
    } catch (Throwable e) {
      throw LuaApi.unchecked(e);
    }
  }
}
