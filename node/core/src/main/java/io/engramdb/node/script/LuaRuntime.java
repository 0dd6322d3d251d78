package io.engramdb.node.script;

import static io.engramdb.node.script.Lua.ascii;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.ServerIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Lua interpreter of one shard, made when the first script comes: compiles and calls. Shard
 * thread only.
 *
 * <p>The worlds of scripts and of functions are built by {@code lua/sandbox.lua}; it gives back
 * what is kept: for each world the function that gives a chunk its globals and the one that runs
 * something in it, one that loads a library, and one that turns an error into a table.
 */
public final class LuaRuntime implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(LuaRuntime.class);

  /** Source text of a chunk that is compiled code instead; the interpreter would trust it. */
  private static final int COMPILED_MARK = 27;

  /** How long a library may take to register its functions, milliseconds; as upstream. */
  static final long MAX_LOAD_MS = 500;

  /** The same for a library that was accepted before: a slow moment must not lose its functions. */
  static final long MAX_RELOAD_MS = 5_000;

  private static final long MAX_COMPILE_MS = 5_000;

  /** Growth since the last full collection that is collected as soon as a script ends. */
  private static final long MAX_GARBAGE_BYTES = 16 << 20;

  /** A full collection of such a heap takes about a millisecond at most. */
  private static final long SMALL_HEAP_BYTES = 1 << 20;

  private static final long NANOS_PER_MS = 1_000_000;
  private static final CommandError LOADS_TOO_LONG = CommandError.err("FUNCTION LOAD timeout");
  private static final CommandError COMPILES_TOO_LONG = CommandError.err("compilation timeout");
  private static final String COMPILING = "Error compiling function: ";
  private static final String REGISTERING = "Error registering functions: ";

  private static final byte[] ERR = ascii("err");

  final ServerIdentity identity;

  private final Lua lua;
  private final LuaHeap heap;
  private final RedisApi api;
  private final LuaReplies replies;
  private final int adopter;
  private final int handler;
  private final int errorDescriber;
  private final int runner;
  private final int libraryAdopter;
  private final int libraryLoader;
  private final int functionCaller;
  private final LibraryRegistry registry;
  private final LongSupplier nanoTime;
  private final ScriptHost host;
  private @Nullable ScriptRun running;
  private long beganNanos;
  private boolean registering;
  private long loadLimitMs;
  private boolean armed;
  private final long memoryLimitBytes;
  private long liveBytes;
  private boolean exhausted;

  /** Where the script was when its uncaught error was raised. */
  private @Nullable String errorLine;

  /**
   * An interpreter.
   *
   * @param nanoTime monotonic, for the time that a script takes
   * @param maxBytes what may leave a script at once: one string, a call or a reply
   * @param memoryLimitBytes what the interpreter may allocate
   * @param host hears of scripts that take long
   */
  LuaRuntime(LongSupplier nanoTime, int maxBytes, long memoryLimitBytes, ScriptHost host) {
    this.nanoTime = nanoTime;
    this.host = host;
    this.memoryLimitBytes = memoryLimitBytes;
    lua = new Lua(maxBytes, memoryLimitBytes, this::overdue);
    heap = lua.limits().heap();
    identity = host.identity();
    api = new RedisApi(lua, identity);
    replies = new LuaReplies(lua);
    registry = new LibraryRegistry(lua);
    long stack = lua.main();
    for (String file : List.of("/lua/sandbox.lua", "/lua/lua51.lua")) {
      boolean loaded = lua.load(stack, Lua51Source.verbatim(resource(file)), LuaCallStack.SANDBOX);
      Invariant.check(loaded, file + " does not compile");
    }
    api.pushTable();
    api.pushLibraryTable(registry::register);
    new CjsonLibrary(lua).pushTable();
    new CmsgpackLibrary(lua).pushTable();
    new BitLibrary(lua).pushTable();
    new StructLibrary(lua).pushTable();
    new PatternLibrary(lua).pushTable();
    new FormatLibrary(lua).pushTable();
    new SandboxLibrary(lua).pushTable();
    boolean built = lua.call(lua.top(stack) - 1, 6, 0);
    Invariant.check(built, "no sandbox: " + lua.text(stack, -1));
    functionCaller = lua.keep(stack);
    libraryLoader = lua.keep(stack);
    libraryAdopter = lua.keep(stack);
    runner = lua.keep(stack);
    errorDescriber = lua.keep(stack);
    adopter = lua.keep(stack);
    lua.push(stack, this::noteErrorLine);
    handler = lua.keep(stack);
    lua.limits().arm();
    armed = true;
    collect();
  }

  private static byte[] resource(String path) {
    try (InputStream in = LuaRuntime.class.getResourceAsStream(path)) {
      if (in == null) {
        throw new IllegalStateException("no resource " + path);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    lua.close();
  }

  /** Whether compiled scripts and the variables of libraries leave too little memory to work. */
  boolean isExhausted() {
    return exhausted;
  }

  /** Bytes that the interpreter occupies. */
  long usedBytes() {
    return heap.lastUsedBytes();
  }

  /**
   * Compiles a script.
   *
   * @return the number under which its function is kept
   * @throws CommandError with the compiler's message behind these words
   */
  int compileScript(byte[] code, String failure) {
    try {
      compile(code, "@user_script", failure, adopter);
      return lua.keep(lua.main());
    } finally {
      cleanUp();
    }
  }

  /** Leaves the chunk's function on the main stack, in the world that the adopter gives it. */
  private void compile(byte[] code, String chunkName, String failure, int itsAdopter) {
    long stack = lua.main();
    if (code.length > 0 && code[0] == COMPILED_MARK) {
      throw CommandError.err(failure + "compiled code is not allowed");
    }
    beganNanos = nanoTime.getAsLong();
    Lua51Source source = Lua51Source.translated(code);
    if (!lua.load(stack, source, chunkName)) {
      String message = lua.text(stack, -1);
      lua.pop(stack, 1);
      throw CommandError.err(failure + message);
    }
    lua.pushKept(stack, itsAdopter);
    lua.insert(stack, -2);
    lua.push(stack, source.mayAssignCachedGlobal());
    boolean adopted = lua.call(2, 1, 0);
    lua.limits().require(stack, 0);
    Invariant.check(adopted, "a chunk was not taken into its world");
  }

  /**
   * Compiles a library and runs it, which registers its functions.
   *
   * @return what it has registered; it is the caller's to release
   * @throws CommandError in a client's words; nothing is kept then
   */
  List<LibraryRegistry.Registered> load(byte[] code, long limitMs) {
    long stack = lua.main();
    try {
      lua.pushKept(stack, handler);
      lua.pushKept(stack, libraryLoader);
      compile(code, "@user_function", COMPILING, libraryAdopter);
      beganNanos = nanoTime.getAsLong();
      registering = true;
      loadLimitMs = limitMs;
      registry.open(true);
      if (call(1)) {
        return registry.take();
      }
      throw CommandError.err(REGISTERING + errorText(stack));
    } finally {
      registering = false;
      registry.open(false);
      // What a library that failed has left.
      registry.take().forEach(each -> release(each.callback()));
      cleanUp();
    }
  }

  /** Gives back all memory that nothing refers to. */
  void collect() {
    // Each collection only halves LuaJIT's string buffer and string table.
    long before;
    do {
      before = heap.usedBytes();
      heap.collect(lua.main());
      liveBytes = heap.usedBytes();
    } while (liveBytes < before - before / 8);
  }

  /** Collects a small heap, unless it is unchanged since the last full collection. */
  void collectIfSmall() {
    long used = heap.usedBytes();
    if (used != liveBytes && used < SMALL_HEAP_BYTES) {
      collect();
    }
  }

  void release(int function) {
    lua.release(function);
  }

  /**
   * Runs a script and writes its reply, or the error that it ended with. Words three and following
   * of the request are so many keys, then arguments.
   */
  void run(ScriptRun run, int script, Args args, int keys, ReplyWriter reply) {
    run(run, runner, script, args, keys, reply);
  }

  /** Calls a function of a library; otherwise as {@link #run}. */
  void callFunction(ScriptRun run, int callback, Args args, int keys, ReplyWriter reply) {
    run(run, functionCaller, callback, args, keys, reply);
  }

  private void run(ScriptRun run, int way, int function, Args args, int keys, ReplyWriter reply) {
    long stack = lua.main();
    var client = run.context.client();
    int database = client.database;
    int mark = reply.mark();
    int firstKey = 3;
    run.beganNanos = nanoTime.getAsLong();
    lua.memory(run.context.memory());
    lua.limits().restrict(host.currentLimitBytes());
    enter(run);
    try {
      lua.pushKept(stack, handler);
      lua.pushKept(stack, way);
      lua.pushKept(stack, function);
      pushWords(args, firstKey, firstKey + keys);
      pushWords(args, firstKey + keys, args.count());
      if (!call(3)) {
        throw error(stack, run.name);
      }
      replies.write(stack, run.protocol, reply);
      CommandError returned = replies.failure();
      if (returned != null) {
        run.port.failed(returned);
      }
    } catch (CommandError error) {
      boolean forPool =
          host.poolIsTight && LuaLimits.OUT_OF_MEMORY.equals(lua.limits().stopReason());
      fail(run, forPool ? LuaLimits.OUT_OF_POOL : error, reply, mark);
    } catch (MemoryBudget.Exceeded e) {
      lua.limits().stop(CommandError.DOES_NOT_FIT);
      fail(run, CommandError.DOES_NOT_FIT, reply, mark);
    } catch (RuntimeException bug) {
      LOG.error("script {} failed", run.name, bug);
      lua.limits().stop(LuaLimits.INTERNAL_ERROR);
      fail(run, LuaLimits.INTERNAL_ERROR, reply, mark);
    } finally {
      enter(null);
      client.database = database;
      cleanUp();
    }
  }

  private void pushWords(Args args, int from, int to) {
    long stack = lua.main();
    lua.newTable(stack, to - from, 0);
    for (int i = from; i < to; i++) {
      lua.limits().require(stack, 0);
      lua.push(stack, args.array(), args.offset(i), args.length(i));
      lua.rawSet(stack, -2, i - from + 1);
    }
  }

  /** Calls the function above the handler. Leaves its result or its error table, unless stopped. */
  private boolean call(int arguments) {
    errorLine = null;
    boolean succeeded = lua.call(arguments, 1, 1);
    if (!succeeded && lua.limits().stopReason() == null) {
      lua.pushKept(lua.main(), errorDescriber);
      lua.insert(lua.main(), -2);
      lua.call(1, 1, 0);
    }
    return succeeded && lua.limits().stopReason() == null;
  }

  /** After its own error a script's writes stay, as in Redis. After a stop they are discarded. */
  private void fail(ScriptRun run, CommandError error, ReplyWriter reply, int mark) {
    if (lua.limits().stopReason() != null && run.changedData && !run.leftShard) {
      run.port.abort(error);
    }
    run.port.failed(error);
    reply.rewind(mark);
    reply.error(error);
  }

  private void cleanUp() {
    boolean outOfMemory = LuaLimits.OUT_OF_MEMORY.equals(lua.limits().stopReason());
    lua.top(lua.main(), 0);
    if (outOfMemory || heap.usedBytes() > 2 * liveBytes + MAX_GARBAGE_BYTES) {
      collect();
      exhausted |= outOfMemory && liveBytes > memoryLimitBytes / 2;
    } else {
      heap.collectIfDue();
    }
    lua.limits().reset();
  }

  private void enter(@Nullable ScriptRun run) {
    api.enter(run);
    host.enter(run);
    running = run;
  }

  /** Polled while Lua compiles or runs: the error with which it must end, or null. */
  private @Nullable CommandError overdue() {
    ScriptRun run = running;
    if (run != null) {
      String words = host.look(run, (nanoTime.getAsLong() - run.beganNanos) / NANOS_PER_MS);
      return words == null ? null : CommandError.err(words);
    }
    long ranMs = armed ? (nanoTime.getAsLong() - beganNanos) / NANOS_PER_MS : 0;
    if (registering && ranMs > loadLimitMs) {
      return LOADS_TOO_LONG;
    }
    return ranMs > MAX_COMPILE_MS ? COMPILES_TOO_LONG : null;
  }

  /** The error handler. It runs no Lua code, because hooks may be disabled while it runs. */
  private int noteErrorLine(long stack) {
    errorLine = lua.callStack().scriptLine(stack);
    return 1;
  }

  /** The error of the failed call, with the place where it arose. */
  private CommandError error(long stack, String scriptName) {
    String line = LuaReplies.oneLine(errorText(stack));
    if (errorLine != null) {
      line += " script: " + scriptName + ", on " + LuaReplies.oneLine(errorLine) + ".";
    }
    CommandError error = LuaReplies.errorOf(line);
    return lua.type(stack, -1) == Lua.TABLE && replies.isCounted(stack) ? error.asCounted() : error;
  }

  private String errorText(long stack) {
    CommandError stop = lua.limits().stopReason();
    if (stop != null) {
      return stop.code() + " " + stop.getMessage();
    }
    String text = "ERR unknown error";
    if (lua.type(stack, -1) == Lua.TABLE) {
      lua.rawField(stack, -1, ERR);
      text = lua.isString(stack, -1) ? lua.text(stack, -1) : text;
      lua.pop(stack, 1);
    }
    return text;
  }

  /** How the text of a script is found by EVALSHA. */
  static Bytes sha(byte[] text) {
    return Bytes.wrap(ascii(RedisApi.sha1(text)));
  }
}
