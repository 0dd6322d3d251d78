package io.engramdb.node.script;

import static io.engramdb.node.script.Lua.ascii;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * The table {@code cjson}: JSON texts from and to Lua values, with the limits and settings that
 * lua-cjson documents. Settings hold for all scripts of the shard, as upstream.
 */
final class CjsonLibrary extends LuaLibrary {

  private static final int MAX_PRECISION = 14;
  private static final int DEFAULT_DEPTH = 1000;

  /** How numbers that JSON can't say are taken or given. */
  enum InvalidNumbers {
    REFUSED,
    ALLOWED,
    AS_NULL
  }

  boolean sparseConverted;
  int sparseRatio = 2;
  int sparseSafe = 10;
  int encodeDepth = DEFAULT_DEPTH;
  int decodeDepth = DEFAULT_DEPTH;
  int precision = MAX_PRECISION;
  InvalidNumbers encodeInvalid = InvalidNumbers.REFUSED;
  InvalidNumbers decodeInvalid = InvalidNumbers.ALLOWED;
  private boolean keepBuffer = true;
  private boolean marksArrays;

  /** Reference to the metatable of decoded arrays, which the sandbox makes read-only. */
  private final int arrayMetatable;

  private final int[] defaults = settings();

  CjsonLibrary(Lua lua) {
    super(lua);
    lua.newTable(lua.main(), 0, 0);
    arrayMetatable = lua.keep(lua.main());
  }

  /**
   * Each table from {@code cjson.new} has its own settings. They live in a userdata, which Lua
   * counts and collects, and which the sandbox passes as the first argument of each function.
   */
  private int newSettings(long stack) {
    store(defaults, LuaApi.NEWUSERDATA.call(stack, (long) defaults.length * Integer.BYTES));
    return 1;
  }

  private void putCodec(String name, Lua.Function function) {
    put(
        name,
        stack -> {
          takeSettings(stack);
          return function.call(stack);
        });
  }

  private void putConfigured(String name, Lua.Function function) {
    put(
        name,
        stack -> {
          long address = takeSettings(stack);
          int results = function.call(stack);
          store(settings(), address);
          return results;
        });
  }

  /** Removes the first argument and loads the settings in it; returns their address. */
  private long takeSettings(long stack) {
    long address = LuaApi.TOUSERDATA.query(stack, 1);
    lua.remove(stack, 1);
    load(address);
    return address;
  }

  private int[] settings() {
    return new int[] {
      sparseRatio,
      sparseSafe,
      encodeDepth,
      decodeDepth,
      precision,
      encodeInvalid.ordinal(),
      decodeInvalid.ordinal(),
      sparseConverted ? 1 : 0,
      keepBuffer ? 1 : 0,
      marksArrays ? 1 : 0
    };
  }

  private static void store(int[] values, long address) {
    MemorySegment.copy(values, 0, LuaApi.MEMORY, ValueLayout.JAVA_INT, address, values.length);
  }

  private void load(long address) {
    int[] values = new int[defaults.length];
    MemorySegment.copy(LuaApi.MEMORY, ValueLayout.JAVA_INT, address, values, 0, values.length);
    sparseRatio = values[0];
    sparseSafe = values[1];
    encodeDepth = values[2];
    decodeDepth = values[3];
    precision = values[4];
    encodeInvalid = InvalidNumbers.values()[values[5]];
    decodeInvalid = InvalidNumbers.values()[values[6]];
    sparseConverted = values[7] != 0;
    keepBuffer = values[8] != 0;
    marksArrays = values[9] != 0;
  }

  /** Gives the table on top the array metatable, if the settings ask for that. */
  void markDecodedArray(long stack) {
    if (marksArrays) {
      lua.pushKept(stack, arrayMetatable);
      LuaApi.SETMETATABLE.call(stack, -2);
    }
  }

  /** Whether the metatable of the table on top declares it an array, even if it is empty. */
  boolean isMarkedArray(long stack) {
    if (!lua.hasMetatable(stack, -1)) {
      return false;
    }
    LuaApi.GETMETATABLE.call(stack, -1);
    lua.rawField(stack, -1, ascii("__is_cjson_array"));
    lua.pushKept(stack, arrayMetatable);
    boolean marked = lua.toBoolean(stack, -2) || (int) LuaApi.RAWEQUAL.call(stack, -1, -3) != 0;
    lua.pop(stack, 3);
    return marked;
  }

  @Override
  void pushTable() {
    lua.newTable(lua.main(), 0, 16);
    putCodec("encode", this::encode);
    putCodec("decode", this::decode);
    putConfigured("encode_sparse_array", this::sparseArray);
    putConfigured("encode_max_depth", stack -> depth(stack, true));
    putConfigured("decode_max_depth", stack -> depth(stack, false));
    putConfigured("encode_number_precision", this::numberPrecision);
    putConfigured("encode_keep_buffer", this::keepBuffer);
    putConfigured("encode_invalid_numbers", stack -> invalidNumbers(stack, true));
    putConfigured("decode_invalid_numbers", stack -> invalidNumbers(stack, false));
    putConfigured("decode_array_with_array_mt", this::arrayMarking);
    put("new", this::newSettings);
    lua.pushKept(lua.main(), arrayMetatable);
    lua.setRawField(lua.main(), -2, ascii("array_metatable"));
    lua.pushNullPointer(lua.main());
    lua.setRawField(lua.main(), -2, ascii("null"));
    put("_NAME", "cjson");
    put("_VERSION", "2.1.0");
  }

  private int encode(long stack) {
    if (lua.top(stack) != 1) {
      return badArgument(stack, 1, "encode", "expected 1 argument");
    }
    try {
      new JsonEncoder(lua, this, stack).encode();
      return 1;
    } catch (Failure failure) {
      return lua.raiseWithPlace(stack, String.valueOf(failure.getMessage()));
    }
  }

  private int decode(long stack) {
    if (lua.top(stack) != 1) {
      return badArgument(stack, 1, "decode", "expected 1 argument");
    }
    if (!lua.isString(stack, 1)) {
      return wrongType(stack, 1, "decode", "string");
    }
    try {
      new JsonDecoder(lua, this, stack).decode();
      return 1;
    } catch (Failure failure) {
      return lua.raiseWithPlace(stack, String.valueOf(failure.getMessage()));
    }
  }

  // --- settings

  private boolean isSet(long stack, int argument) {
    return lua.top(stack) >= argument && lua.type(stack, argument) != Lua.NIL;
  }

  /** A whole number of that range, or a failure. */
  private int number(long stack, int argument, String function, int least, int greatest) {
    double value = lua.isNumber(stack, argument) ? lua.toNumber(stack, argument) : Double.NaN;
    if (!(value >= least && value <= greatest)) {
      String problem =
          lua.isNumber(stack, argument)
              ? "expected integer between " + least + " and " + greatest
              : "number expected, got " + lua.typeName(stack, argument);
      throw new Failure("bad argument #" + argument + " to '" + function + "' (" + problem + ")");
    }
    return (int) value;
  }

  private int tooMany(long stack, String function, int most) {
    return badArgument(stack, most + 1, function, "found too many arguments");
  }

  private int sparseArray(long stack) {
    String name = "encode_sparse_array";
    if (lua.top(stack) > 3) {
      return tooMany(stack, name, 3);
    }
    try {
      if (isSet(stack, 1)) {
        sparseConverted = isOn(stack);
      }
      if (isSet(stack, 2)) {
        sparseRatio = number(stack, 2, name, 0, Integer.MAX_VALUE);
      }
      if (isSet(stack, 3)) {
        sparseSafe = number(stack, 3, name, 0, Integer.MAX_VALUE);
      }
    } catch (Failure failure) {
      return lua.raiseWithPlace(stack, String.valueOf(failure.getMessage()));
    }
    lua.push(stack, sparseConverted);
    lua.push(stack, (double) sparseRatio);
    lua.push(stack, (double) sparseSafe);
    return 3;
  }

  private int depth(long stack, boolean encoding) {
    String name = encoding ? "encode_max_depth" : "decode_max_depth";
    if (lua.top(stack) > 1) {
      return tooMany(stack, name, 1);
    }
    try {
      if (isSet(stack, 1)) {
        int depth = number(stack, 1, name, 1, Integer.MAX_VALUE);
        encodeDepth = encoding ? depth : encodeDepth;
        decodeDepth = encoding ? decodeDepth : depth;
      }
    } catch (Failure failure) {
      return lua.raiseWithPlace(stack, String.valueOf(failure.getMessage()));
    }
    lua.push(stack, (double) (encoding ? encodeDepth : decodeDepth));
    return 1;
  }

  private int numberPrecision(long stack) {
    String name = "encode_number_precision";
    if (lua.top(stack) > 1) {
      return tooMany(stack, name, 1);
    }
    try {
      if (isSet(stack, 1)) {
        precision = number(stack, 1, name, 1, MAX_PRECISION);
      }
    } catch (Failure failure) {
      return lua.raiseWithPlace(stack, String.valueOf(failure.getMessage()));
    }
    lua.push(stack, (double) precision);
    return 1;
  }

  private boolean isOn(long stack) {
    return lua.toBoolean(stack, 1) && !lua.text(stack, 1).equals("off");
  }

  private int arrayMarking(long stack) {
    if (lua.top(stack) > 1) {
      return tooMany(stack, "decode_array_with_array_mt", 1);
    }
    if (isSet(stack, 1)) {
      marksArrays = isOn(stack);
    }
    lua.push(stack, marksArrays);
    return 1;
  }

  private int keepBuffer(long stack) {
    if (lua.top(stack) > 1) {
      return tooMany(stack, "encode_keep_buffer", 1);
    }
    if (isSet(stack, 1)) {
      keepBuffer = isOn(stack);
    }
    lua.push(stack, keepBuffer);
    return 1;
  }

  private int invalidNumbers(long stack, boolean encoding) {
    String name = encoding ? "encode_invalid_numbers" : "decode_invalid_numbers";
    if (lua.top(stack) > 1) {
      return tooMany(stack, name, 1);
    }
    if (isSet(stack, 1)) {
      InvalidNumbers mode;
      if (lua.type(stack, 1) == Lua.BOOLEAN) {
        mode = lua.toBoolean(stack, 1) ? InvalidNumbers.ALLOWED : InvalidNumbers.REFUSED;
      } else {
        String word = lua.text(stack, 1);
        if (word.equals("on") || word.equals("off")) {
          mode = word.equals("on") ? InvalidNumbers.ALLOWED : InvalidNumbers.REFUSED;
        } else if (encoding && word.equals("null")) {
          mode = InvalidNumbers.AS_NULL;
        } else {
          return badArgument(stack, 1, name, "invalid option '" + word + "'");
        }
      }
      encodeInvalid = encoding ? mode : encodeInvalid;
      decodeInvalid = encoding ? decodeInvalid : mode;
    }
    InvalidNumbers mode = encoding ? encodeInvalid : decodeInvalid;
    if (mode == InvalidNumbers.AS_NULL) {
      lua.push(stack, "null");
    } else {
      lua.push(stack, mode == InvalidNumbers.ALLOWED);
    }
    return 1;
  }
}
