package io.engramdb.node.script;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.LongScript;
import io.engramdb.node.command.ScriptContext;
import io.engramdb.node.command.ServerIdentity;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a shard has for scripts: the interpreter, which is made when it is needed first, the scripts
 * and the functions. One per shard, shard thread only.
 */
public final class ScriptHost implements LongScript, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ScriptHost.class);

  /** How long a script may run, milliseconds; what it has written by then is rolled back. */
  public static final long MAX_RUN_MS = 30_000;

  /** From here on a script reports progress, so that the watchdog spares it at any threshold. */
  private static final long REPORT_AFTER_MS = 250;

  private static final long DEFAULT_BUSY_AFTER_MS = 5_000;
  private static final long NANOS_PER_MS = 1_000_000;

  private static final String TOO_LONG = "Script killed because it ran for too long";
  public static final String KILLED = "Script killed by user with SCRIPT KILL...";
  private static final String SHUT_DOWN = "Script killed by SHUTDOWN NOSAVE";
  private static final CommandError NOT_BUSY =
      new CommandError("NOTBUSY", "No scripts in execution right now.");
  private static final CommandError UNKILLABLE =
      new CommandError(
          "UNKILLABLE",
          "Sorry the script already executed write commands against the dataset. You can either"
              + " wait the script termination or kill the server in a hard way using the SHUTDOWN"
              + " NOSAVE command.");
  private static final CommandError BUSY_SCRIPT =
      new CommandError(
          "BUSY",
          "Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.");
  private static final CommandError BUSY_FUNCTION =
      new CommandError(
          "BUSY",
          "Redis is busy running a script. You can only call FUNCTION KILL or SHUTDOWN NOSAVE.");

  /** What runs, for who asks in the middle of it. */
  public record Running(String name, Args request, long ranMs) {}

  /** The threads that run the shard's scripts across shards. */
  public interface WorkerPool {
    /** Kills a slow script or function. Returns whether there was one. */
    default boolean kill(boolean function) {
      return false;
    }

    /** Releases the compiled scripts. */
    default void flush() {}
  }

  private final ScriptCache scripts = new ScriptCache(this);
  private final FunctionLibraries functions = new FunctionLibraries(this);
  private final LongSupplier nanoTime;
  private volatile @Nullable LuaRuntime runtime;
  private @Nullable ScriptRun running;
  private long busyAfterMs = DEFAULT_BUSY_AFTER_MS;
  private Runnable whileBusy = () -> {};
  private BiConsumer<Args, ClientState> begins = (request, client) -> {};

  private volatile ServerIdentity identity = ServerIdentity.REDIS_7_2;

  private final int maxBytes;
  private MemoryBudget budget = MemoryBudget.ofHeap();
  private WorkerPool workers = new WorkerPool() {};

  /** Whether a refusal for the memory limit should name the directive that raises it. */
  boolean poolIsTight;

  private LongSupplier limitBytes = () -> budget.luaLimitBytes();
  private LongSupplier currentLimitBytes = () -> budget.luaRoomBytes(interpreterBytes());

  /** Where memory is no matter. */
  public ScriptHost() {
    this(System::nanoTime, Integer.MAX_VALUE - 64);
  }

  /**
   * With bounds for scripts.
   *
   * @param nanoTime monotonic nanoseconds, for the time that they take
   * @param maxBytes what may leave a script at once: one string, the arguments of a call, a reply,
   *     all of its effects
   */
  public ScriptHost(LongSupplier nanoTime, long maxBytes) {
    this.nanoTime = nanoTime;
    this.maxBytes = (int) Math.min(maxBytes, Integer.MAX_VALUE - 64);
  }

  /** Loads the Lua library, takes the memory limit from the budget, and reports usage to it. */
  public void start(MemoryBudget budget) {
    LuaNativeLibrary.load();
    this.budget = budget;
    poolIsTight = budget.isPoolTight();
    budget.track(MemoryBudget.Use.LUA, this::interpreterBytes);
    budget.track(MemoryBudget.Use.CLIENTS, scripts::evaluatedBytes);
  }

  /** Replaces the budget's memory limits, for the host of a worker. */
  void limitTo(long shareBytes, LongSupplier currentBytes) {
    limitBytes = () -> shareBytes;
    currentLimitBytes = currentBytes;
  }

  public void workers(WorkerPool pool) {
    workers = pool;
  }

  WorkerPool workers() {
    return workers;
  }

  /**
   * Finds the script or function of a request, which must not change afterwards.
   *
   * @throws CommandError if there is none, or it does not compile
   */
  public PortableScript export(ScriptContext context, CommandSpec spec, Args args) {
    boolean readOnly = spec.has(CommandFlag.READONLY);
    return spec.name().startsWith("fcall")
        ? functions.export(context.keyspaces().scripts(), args, readOnly)
        : scripts.export(context, args, spec.name().startsWith("evalsha"), readOnly);
  }

  /** What the interpreter may allocate for a script that starts now. */
  long currentLimitBytes() {
    return currentLimitBytes.getAsLong();
  }

  /** What the texts that only EVAL brought may take together. */
  long maxEvaluatedBytes() {
    return limitBytes.getAsLong() / 16;
  }

  /** Sets the version that later scripts see. Any thread. */
  public void identifyAs(ServerIdentity newIdentity) {
    identity = newIdentity;
  }

  ServerIdentity identity() {
    return identity;
  }

  /**
   * Drops an interpreter whose memory is used up, or whose sealed tables show an earlier identity.
   * Its content is compiled again when needed.
   */
  void resetIfUnusable() {
    if (runtime == null || running != null) {
      return;
    }
    if (runtime.isExhausted()) {
      LOG.warn("scripts and functions hold {} bytes: restarting Lua", interpreterBytes());
    } else if (runtime.identity == identity) {
      return;
    }
    close();
    scripts.forgetCompiled();
    functions.forgetCompiled();
  }

  /** After how long others are answered in the middle of a script, milliseconds. */
  public void busyAfterMs(long newBusyAfterMs) {
    busyAfterMs = newBusyAfterMs;
  }

  /** What is done now and then in the middle of a script that takes long. */
  public void whileBusy(Runnable newWhileBusy) {
    whileBusy = newWhileBusy;
  }

  /** Who hears of each script that begins: its request, its client. */
  public void announce(BiConsumer<Args, ClientState> newBegins) {
    begins = newBegins;
  }

  void enter(@Nullable ScriptRun run) {
    running = run;
    if (run != null) {
      begins.accept(run.request, run.context.client());
    }
  }

  /** Whether the command that runs was called by a script. */
  public boolean isRunning() {
    return running != null;
  }

  @Nullable ScriptRun running() {
    return running;
  }

  /** In the middle of a run: gives the words with which it must end, or null. */
  @Nullable String look(ScriptRun run, long ranMs) {
    if (ranMs > MAX_RUN_MS) {
      return TOO_LONG;
    }
    if (ranMs >= Math.min(busyAfterMs, REPORT_AFTER_MS) && ranMs != run.servedAtMs) {
      run.servedAtMs = ranMs;
      if (!run.slow && ranMs >= busyAfterMs) {
        run.slow = true;
        // Its words are in a buffer that its connection may need meanwhile.
        run.request = run.request.detached();
        LOG.warn(
            "{} {} runs for {} ms; {} ends it",
            run.function ? "function" : "script",
            run.name,
            ranMs,
            run.function ? "FUNCTION KILL" : "SCRIPT KILL");
      }
      whileBusy.run();
    }
    return run.port.isAborted() ? KILLED : run.verdict;
  }

  @Override
  public boolean isBusy() {
    return running != null && running.slow;
  }

  @Override
  public CommandError busy() {
    ScriptRun run = running;
    return run != null && run.function ? BUSY_FUNCTION : BUSY_SCRIPT;
  }

  @Override
  public void end() {
    ScriptRun run = running;
    if (run != null) {
      run.verdict = SHUT_DOWN;
    }
  }

  /** SCRIPT KILL, FUNCTION KILL. */
  public void kill(boolean function) {
    ScriptRun run = running;
    if (run == null) {
      if (workers.kill(function)) {
        return;
      }
      throw NOT_BUSY;
    }
    if (run.hasWritten()) {
      throw UNKILLABLE;
    }
    if (run.function != function) {
      throw busy();
    }
    run.verdict = KILLED;
  }

  /** The function that runs, or null; BUSY if it is a script. */
  public @Nullable Running runningFunction() {
    ScriptRun run = running;
    if (run == null) {
      return null;
    }
    if (!run.function) {
      throw busy();
    }
    long ranMs = (nanoTime.getAsLong() - run.beganNanos) / NANOS_PER_MS;
    return new Running(run.name, run.request, ranMs);
  }

  LuaRuntime runtime() {
    LuaRuntime present = runtime;
    if (present == null) {
      if (!LuaNativeLibrary.load()) {
        throw CommandError.err("the Lua library could not be loaded, see the server's log");
      }
      present = new LuaRuntime(nanoTime, maxBytes, limitBytes.getAsLong(), this);
      runtime = present;
    }
    return present;
  }

  /** For INFO. Collects a small heap first, which would otherwise show mostly garbage. */
  public long reportedBytes() {
    if (runtime != null && running == null) {
      runtime.collectIfSmall();
    }
    return interpreterBytes();
  }

  /** Bytes that the interpreter occupies. */
  long interpreterBytes() {
    LuaRuntime present = runtime;
    return present == null ? 0 : present.usedBytes();
  }

  public ScriptCache scripts() {
    return scripts;
  }

  public FunctionLibraries functions() {
    return functions;
  }

  @Override
  public void close() {
    LuaRuntime present = runtime;
    if (present != null) {
      runtime = null;
      present.close();
    }
  }
}
