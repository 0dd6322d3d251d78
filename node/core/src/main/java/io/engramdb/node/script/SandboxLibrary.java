package io.engramdb.node.script;

/** The Java functions from which the sandbox builds the standard library. Hidden from scripts. */
final class SandboxLibrary extends LuaLibrary {

  SandboxLibrary(Lua lua) {
    super(lua);
  }

  @Override
  void pushTable() {
    lua.newTable(lua.main(), 0, 8);
    ScriptRandom random = new ScriptRandom(lua);
    put("random", random::next);
    put("randomseed", random::seed);
    put("compile", this::compile);
    put("ordered_keys", new PairsOrder(lua)::orderedKeys);
    put("exact_list", this::exactList);
    putCachedGlobals();
    put("poll", this::poll);
    put("reserve", this::reserve);
    put("raise", stack -> lua.raiseWithPlace(stack, lua.text(stack, 1)));
    put(
        "bad_argument",
        stack -> badArgument(stack, (int) lua.toNumber(stack, 1), lua.text(stack, 2)));
  }

  private void putCachedGlobals() {
    long stack = lua.main();
    lua.newTable(stack, 0, Lua51Source.CACHED_GLOBALS.size());
    for (String name : Lua51Source.CACHED_GLOBALS) {
      lua.push(stack, true);
      lua.setRawField(stack, -2, Lua.ascii(name));
    }
    lua.setRawField(stack, -2, Lua.ascii("cached_globals"));
  }

  private int badArgument(long stack, int argument, String problem) {
    return lua.raiseWithPlace(stack, lua.callStack().badArgument(stack, argument, problem));
  }

  /** {@code compile(text [, name])}: the chunk, or nil and a message. */
  private int compile(long stack) {
    checkString(stack, 1);
    int nameArgument = lua.type(stack, 2) > Lua.NIL ? 2 : 1;
    checkString(stack, nameArgument);
    String name = LuaApi.nameAt(lua.stringAddress(stack, nameArgument));
    byte[] code = lua.bytes(stack, 1);
    lua.memory().reserve(code.length);
    if (lua.load(stack, Lua51Source.translated(code), name)) {
      return 1;
    }
    lua.pushNil(stack);
    lua.insert(stack, -2);
    return 2;
  }

  /** {@code exact_list(...)}: a table whose array part has exactly one slot per argument. */
  private int exactList(long stack) {
    int count = lua.top(stack);
    lua.newTable(stack, count, 0);
    lua.insert(stack, 1);
    for (int i = count; i > 0; i--) {
      lua.rawSet(stack, 1, i);
    }
    return 1;
  }

  private int poll(long stack) {
    lua.limits().pollDeadline();
    lua.limits().require(stack, 0);
    return 0;
  }

  /** {@code reserve(bytes)}: stops the script unless a block of that size fits. */
  private int reserve(long stack) {
    lua.limits().require(stack, (long) lua.toNumber(stack, 1));
    return 0;
  }
}
