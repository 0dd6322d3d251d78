package io.engramdb.node.script;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Feeds seeded, mutated input to cjson, cmsgpack and struct in a real Lua state. Each call must
 * return a value or a Lua error, and whatever decodes must survive a round trip. {@code
 * engram.test.fuzzInputs} sets the inputs per library, and {@code seed} the seed.
 */
@Timeout(value = 1800, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CodecFuzzTest {

  private static final long INPUTS = Long.getLong("engram.test.fuzzInputs", 30_000);
  private static final long SEED = Seeds.or(1);
  private static final List<String> JSON_SCALARS =
      List.of(
          "0",
          "-12",
          "2.5e-3",
          "1e400",
          "0x1.8p1",
          "NaN",
          "-Infinity",
          "true",
          "false",
          "null",
          "\"\"",
          "\"a\\n\\/\"",
          "\"\\u00e9\\u0000\"",
          "\"\\ud83d\\ude00\"");
  private static final List<String> STRUCT_OPTIONS =
      List.of(
          "b B h H l L T i I i0 i3 I16 i32 f d x s c c0 c5 c2147483647 < > ! !2 !1073741824"
              .split(" ", -1));
  private static final double[] NUMBERS = {
    0, 1, 2, 3, -1, 0.5, 255, 0x1p31, -0x1p63, 0x1p64, Double.NaN, Double.POSITIVE_INFINITY
  };

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final Lua lua = new Lua(1 << 20, 32 << 20, () -> null);
  private final long stack = lua.main();
  private final ByteArrayOutputStream draft = new ByteArrayOutputStream();
  private byte[] input = new byte[0];

  /** Reference to the hidden first argument of cjson's functions; 0 for other libraries. */
  private int settings;

  @AfterEach
  void close() {
    lua.close();
  }

  @Test
  void cjson() {
    new CjsonLibrary(lua).pushTable();
    assertTrue(call("new", 0));
    settings = lua.keep(stack);
    fuzz(
        () -> {
          draftJson(0);
          pushMutatedDraft();
          return call("decode", 1) && survivesRoundTrip("encode", "decode");
        });
  }

  @Test
  void cmsgpack() {
    new CmsgpackLibrary(lua).pushTable();
    fuzz(
        () -> {
          draftMessagePack(0);
          pushMutatedDraft();
          if (random.nextInt(8) == 0) {
            pushNumber();
            pushNumber();
            return call(random.nextBoolean() ? "unpack_one" : "unpack_limit", 3);
          }
          return call("unpack", 1) && survivesRoundTrip("pack", "unpack");
        });
  }

  @Test
  void struct() {
    new StructLibrary(lua).pushTable();
    fuzz(
        () -> {
          for (int i = random.nextInt(6); i >= 0; i--) {
            append(STRUCT_OPTIONS.get(random.nextInt(STRUCT_OPTIONS.size())));
          }
          pushMutatedDraft();
          int arguments = random.nextInt(7);
          for (int i = 0; i < arguments; i++) {
            if (random.nextInt(i == 0 ? 2 : 6) == 0) {
              lua.push(stack, randomBytes(random.nextInt(64)));
            } else {
              pushNumber();
            }
          }
          return call(arguments == 0 ? "size" : arguments <= 3 ? "unpack" : "pack", arguments + 1);
        });
  }

  private void fuzz(BooleanSupplier tryOneInput) {
    long accepted = 0;
    for (long i = 0; i < INPUTS; i++) {
      try {
        accepted += tryOneInput.getAsBoolean() ? 1 : 0;
        assertNull(lua.limits().stopReason());
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError(
            "seed " + SEED + ", input " + i + ": " + HexFormat.of().formatHex(input), e);
      }
      lua.top(stack, 1);
    }
    assertTrue(accepted > INPUTS / 10 && accepted < INPUTS * 9 / 10, accepted + " accepted");
  }

  /** Compares the bytes without their order, which is unspecified where tables are keys. */
  private boolean survivesRoundTrip(String encode, String decode) {
    if (!call(encode, 1)) {
      return false;
    }
    byte[] first = lua.bytes(stack, -1);
    assertTrue(call(decode, 1) && call(encode, 1));
    byte[] second = lua.bytes(stack, -1);
    Arrays.sort(first);
    Arrays.sort(second);
    assertArrayEquals(first, second);
    return true;
  }

  /** Replaces the arguments by the first result; false if the function reports a Lua error. */
  private boolean call(String function, int arguments) {
    lua.rawField(stack, 1, Lua.ascii(function));
    lua.insert(stack, -arguments - 1);
    if (settings != 0) {
      lua.pushKept(stack, settings);
      lua.insert(stack, -arguments - 1);
    }
    assertTrue(lua.call(arguments + (settings == 0 ? 0 : 1), 1, 0));
    return (int) LuaApi.RAWEQUAL.call(stack, -1, Lua.REGISTRY) == 0;
  }

  private void draftJson(int depth) {
    if (random.nextInt(4) <= depth) {
      append(JSON_SCALARS.get(random.nextInt(JSON_SCALARS.size())));
      return;
    }
    boolean array = random.nextBoolean();
    append(array ? "[" : "{");
    for (int i = random.nextInt(4); i > 0; i--) {
      append(array ? "" : "\"k" + random.nextInt(9) + "\":");
      draftJson(depth + 1);
      append(i > 1 ? "," : " ");
    }
    append(array ? "]" : "}");
  }

  private void draftMessagePack(int depth) {
    int size = random.nextInt(4);
    int kind = random.nextInt(depth < 3 ? 7 : 5);
    switch (kind) {
      case 0 -> draft.write(random.nextInt(-32, 8));
      case 1 -> draft.write(random.nextInt(0xC0, 0xE0));
      case 2 -> appendTagged(0xA0 + size, size);
      case 3 -> appendTagged(0xCC + size + 4 * random.nextInt(2), 1 << size);
      case 4 -> appendTagged(0xCA + size / 2, 4 << (size / 2));
      default -> {
        draft.write((kind == 5 ? 0x90 : 0x80) + size);
        for (int i = kind == 5 ? size : 2 * size; i > 0; i--) {
          draftMessagePack(depth + 1);
        }
      }
    }
  }

  private void pushMutatedDraft() {
    input = draft.toByteArray();
    draft.reset();
    for (int i = random.nextInt(3); i > 0 && input.length > 0; i--) {
      int at = random.nextInt(input.length);
      int other = random.nextInt(input.length);
      switch (random.nextInt(4)) {
        case 0 -> input = Arrays.copyOf(input, at);
        case 1 -> input[at] = (byte) random.nextInt();
        case 2 -> input[at] = input[other];
        default -> System.arraycopy(input, at, input, other, input.length - Math.max(at, other));
      }
    }
    lua.push(stack, input);
  }

  private void pushNumber() {
    lua.push(stack, NUMBERS[random.nextInt(NUMBERS.length)]);
  }

  private void append(String text) {
    draft.writeBytes(Lua.ascii(text));
  }

  private void appendTagged(int tag, int bytes) {
    draft.write(tag);
    draft.writeBytes(randomBytes(bytes));
  }

  private byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}
