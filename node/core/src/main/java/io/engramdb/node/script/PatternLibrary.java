package io.engramdb.node.script;

/**
 * The string functions that match patterns. Java never calls back into Lua, so {@code lua51.lua}
 * builds {@code gmatch}, and {@code gsub} with a function or table, from {@code scan}.
 */
final class PatternLibrary extends LuaLibrary {

  private final LuaPattern pattern;

  PatternLibrary(Lua lua) {
    super(lua);
    pattern = new LuaPattern(lua);
  }

  @Override
  void pushTable() {
    lua.newTable(lua.main(), 0, 4);
    put("find", this::find);
    put("match", this::match);
    put("gsub", this::substitute);
    put("scan", this::scan);
  }

  private int find(long stack) {
    bind(stack, true);
    long from = startPosition(stack);
    boolean plain = lua.toBoolean(stack, 4) || !pattern.hasMagicCharacters();
    boolean found = plain ? pattern.findPlain(from) : pattern.find(from);
    return found ? pushRange(stack) + pattern.pushCaptures(false) : pushNil(stack);
  }

  private int match(long stack) {
    bind(stack, true);
    return pattern.find(startPosition(stack)) ? pattern.pushCaptures(true) : pushNil(stack);
  }

  /** {@code scan(subject, pattern, offset, mayAnchor)}: the next match's range and its values. */
  private int scan(long stack) {
    bind(stack, lua.toBoolean(stack, 4));
    boolean found = pattern.find(pattern.subject() + (long) lua.toNumber(stack, 3));
    return found ? pushRange(stack) + pattern.pushCaptures(true) : pushNil(stack);
  }

  private int substitute(long stack) {
    bind(stack, true);
    int most = (int) optionalInteger(stack, 4, Integer.MAX_VALUE);
    if (!lua.isString(stack, 3)) {
      throw argumentFailure(stack, 3, "string/function/table expected");
    }
    long template = lua.stringAddress(stack, 3);
    long templateEnd = template + lua.nativeLength();
    ByteSink out = new ByteSink(lua);
    long copied = pattern.subject();
    long from = copied;
    int count = 0;
    while (count < most && (count == 0 || !pattern.isAnchored()) && pattern.find(from)) {
      count++;
      out.writeNative(copied, pattern.matchStart());
      expand(stack, template, templateEnd, out);
      copied = pattern.matchEnd();
      from = Math.max(copied, pattern.matchStart() + 1);
    }
    out.writeNative(copied, pattern.subjectEnd());
    out.push(stack);
    lua.push(stack, (double) count);
    return 2;
  }

  private void expand(long stack, long template, long end, ByteSink out) {
    for (long p = template; p < end; p++) {
      pattern.spend(1);
      boolean escaped = LuaApi.byteAt(p) == '%';
      int c = LuaApi.byteAt(escaped ? ++p : p);
      if (!escaped || c < '0' || c > '9') {
        out.write(c);
      } else if (c == '0') {
        out.writeNative(pattern.matchStart(), pattern.matchEnd());
      } else {
        pattern.pushCapture(c - '1');
        long capture = lua.stringAddress(stack, -1);
        out.writeNative(capture, capture + lua.nativeLength());
        lua.pop(stack, 1);
      }
    }
  }

  private void bind(long stack, boolean mayAnchor) {
    checkString(stack, 1);
    checkString(stack, 2);
    pattern.bind(stack, mayAnchor);
  }

  private long startPosition(long stack) {
    long length = pattern.subjectEnd() - pattern.subject();
    long index = optionalInteger(stack, 3, 1);
    return pattern.subject() + Math.clamp(index < 0 ? length + index : index - 1, 0L, length);
  }

  private long optionalInteger(long stack, int argument, long otherwise) {
    return lua.type(stack, argument) <= Lua.NIL
        ? otherwise
        : LuaReplies.truncated(checkNumber(stack, argument));
  }

  private int pushRange(long stack) {
    lua.push(stack, (double) (pattern.matchStart() - pattern.subject() + 1));
    lua.push(stack, (double) (pattern.matchEnd() - pattern.subject()));
    return 2;
  }

  private int pushNil(long stack) {
    lua.pushNil(stack);
    return 1;
  }
}
