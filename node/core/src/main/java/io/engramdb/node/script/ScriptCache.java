package io.engramdb.node.script;

import static io.engramdb.node.script.Lua.ascii;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.DeclaredEffect;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.ScriptContext;
import io.engramdb.node.command.ScriptPort.Obstacle;
import io.engramdb.node.engine.StoredScripts;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Scripts as they were compiled, found by text (EVAL) or by hash (EVALSHA).
 *
 * <p>What SCRIPT LOAD brings stands in {@link StoredScripts}, is logged, and is therefore there
 * after a failover; here is only what was compiled from it. What EVAL brings is kept here alone, so
 * that a read stays a read, and only as long as nothing newer needs the place: clients that are
 * told NOSCRIPT send the text again. Shard thread only.
 */
public final class ScriptCache {

  /** Scripts kept that came by EVAL and were not loaded. */
  static final int MAX_EVALUATED = 500;

  /** Heap that compiling needs, in sizes of the text: two copies, and the marks of the rewriter. */
  static final long COMPILING_COPIES = 3;

  private static final int SHA_CHARS = 40;
  private static final String COMPILING = "Error compiling script (new function): ";
  private static final CommandError NO_SCRIPT =
      new CommandError("NOSCRIPT", "No matching script. Please use EVAL.");

  static final CommandError TOO_MUCH_TEXT =
      new CommandError("OOM", "the texts of scripts and functions exceed 64 MB");

  /** One compiled script. */
  private record Script(Bytes sha, String name, @Nullable Set<ScriptFlag> flags, int function) {}

  private final ScriptHost host;
  private final Map<Bytes, Script> bySha = new HashMap<>();

  /** Texts that came by EVAL with their hashes, the one that was used longest ago first. */
  private final LinkedHashMap<Bytes, Bytes> evaluated = new LinkedHashMap<>(16, 0.75f, true);

  private final Map<Bytes, Bytes> evaluatedTexts = new HashMap<>();
  private long evaluatedBytes;

  ScriptCache(ScriptHost host) {
    this.host = host;
  }

  // --- running

  /** EVAL and EVAL_RO. */
  public void eval(ExecutionContext context, Args args, boolean readOnly, ReplyWriter reply) {
    int keys = keyCount(args, CommandError.NOT_AN_INTEGER);
    run(context, sent(context, args), args, keys, readOnly, reply);
  }

  /** The script whose text a request holds. */
  private Script sent(ScriptContext context, Args args) {
    context.memory().require(args.length(1));
    // Scripts tend to repeat, and comparing a text is cheaper than copying and hashing it.
    Bytes latest = evaluated.isEmpty() ? Bytes.EMPTY : evaluated.sequencedKeySet().getLast();
    Bytes text = args.equals(1, latest.array()) ? latest : args.bytes(1);
    Bytes known = evaluated.get(text);
    Script script = compiled(context, known == null ? LuaRuntime.sha(text.array()) : known, text);
    if (known == null) {
      remember(script.sha(), text, context.keyspaces().scripts());
    }
    return script;
  }

  /** EVALSHA and EVALSHA_RO. */
  public void evalSha(ExecutionContext context, Args args, boolean readOnly, ReplyWriter reply) {
    requireSha(args);
    int keys = keyCount(args, CommandError.NOT_AN_INTEGER);
    run(context, named(context, args), args, keys, readOnly, reply);
  }

  private static void requireSha(Args args) {
    if (args.length(1) != SHA_CHARS) {
      throw NO_SCRIPT;
    }
  }

  /** The script whose hash a request holds. */
  private Script named(ScriptContext context, Args args) {
    Bytes sha = lowerCase(args, 1);
    Bytes text = text(context, sha);
    if (text == null) {
      throw NO_SCRIPT;
    }
    return compiled(context, sha, text);
  }

  /** Does all that EVAL or EVALSHA does before the script runs. */
  PortableScript export(ScriptContext context, Args args, boolean bySha, boolean readOnly) {
    if (bySha) {
      requireSha(args);
    }
    int keys = keyCount(args, CommandError.NOT_AN_INTEGER);
    Script script = bySha ? named(context, args) : sent(context, args);
    Bytes text = Objects.requireNonNull(text(context, script.sha()));
    PortableScript.Code code = new PortableScript.Text(script.sha(), text, keys);
    return new PortableScript(args, readOnly, code, script.flags(), host.identity());
  }

  /** Runs what another cache has exported. */
  void run(
      ScriptContext context,
      PortableScript.Text code,
      Args args,
      boolean readOnly,
      ReplyWriter reply) {
    Script script = compiled(context, code.sha(), code.text());
    remember(code.sha(), code.text(), context.keyspaces().scripts());
    run(context, script, args, code.keyCount(), readOnly, reply);
  }

  /** The text with that hash, which counts as a use of it; null if it is unknown. */
  private @Nullable Bytes text(ScriptContext context, Bytes sha) {
    Bytes local = evaluatedTexts.get(sha);
    return local != null && evaluated.get(local) != null
        ? local
        : context.keyspaces().scripts().script(sha);
  }

  /** SCRIPT SHOW. */
  public Bytes show(ExecutionContext context, Args args) {
    Bytes text = args.length(2) == SHA_CHARS ? text(context, lowerCase(args, 2)) : null;
    if (text == null) {
      throw new CommandError("NOSCRIPT", "No matching script.");
    }
    return text;
  }

  /** What the script declares that an EVAL runs. */
  public DeclaredEffect declared(Args args) {
    try {
      return declared(Shebang.ofScript(args.copy(1)).flags());
    } catch (CommandError e) {
      // It will be told so when it runs.
      return DeclaredEffect.UNKNOWN;
    }
  }

  /** The same for EVALSHA; of what is not compiled yet nothing is known. */
  public DeclaredEffect declaredSha(Args args) {
    Script script = args.length(1) == SHA_CHARS ? bySha.get(lowerCase(args, 1)) : null;
    return declared(script == null ? null : script.flags());
  }

  static DeclaredEffect declared(@Nullable Set<ScriptFlag> flags) {
    if (flags == null) {
      return DeclaredEffect.UNKNOWN;
    }
    return flags.contains(ScriptFlag.NO_WRITES) ? DeclaredEffect.NONE : DeclaredEffect.WRITES;
  }

  /** How many keys a call names, which stand behind their count. */
  static int keyCount(Args args, CommandError noNumber) {
    long keys = args.longAt(2, noNumber);
    if (keys > args.count() - 3) {
      throw CommandError.err("Number of keys can't be greater than number of args");
    }
    if (keys < 0) {
      throw CommandError.err("Number of keys can't be negative");
    }
    return (int) keys;
  }

  static Bytes lowerCase(Args args, int word) {
    byte[] sha = args.copy(word);
    for (int i = 0; i < sha.length; i++) {
      if (sha[i] >= 'A' && sha[i] <= 'Z') {
        sha[i] += 'a' - 'A';
      }
    }
    return Bytes.wrap(sha);
  }

  private void run(
      ScriptContext context,
      Script script,
      Args args,
      int keys,
      boolean readOnly,
      ReplyWriter reply) {
    ScriptRun run = prepare(context, args, false, script.name(), script.flags(), readOnly);
    host.runtime().run(run, script.function(), args, keys, reply);
  }

  /**
   * Checks whether a script may run at all, by what it declares.
   *
   * @param flags null if it declares nothing: then only what it does is checked
   */
  static ScriptRun prepare(
      ScriptContext context,
      Args args,
      boolean function,
      String name,
      @Nullable Set<ScriptFlag> flags,
      boolean readOnly) {
    if (context.scripts().isStale() && (flags == null || !flags.contains(ScriptFlag.ALLOW_STALE))) {
      throw CommandError.MASTER_DOWN;
    }
    if (flags == null) {
      return new ScriptRun(name, context, args, function, readOnly, false, true);
    }
    // The first two say what the ladder would have said if it knew the script.
    boolean writes = !flags.contains(ScriptFlag.NO_WRITES);
    boolean allowOom = !writes || flags.contains(ScriptFlag.ALLOW_OOM);
    Obstacle obstacle = context.scripts().obstacle();
    if (obstacle == Obstacle.MEMORY_FULL && !allowOom) {
      throw CommandError.OOM;
    }
    if (writes && obstacle == Obstacle.NOT_PRIMARY) {
      throw CommandError.READ_ONLY;
    }
    if (writes && context.scripts().lacksReplicas()) {
      throw CommandError.NO_REPLICAS;
    }
    boolean standalone = context.client().request.scriptMayLeave || !context.hasClusterLimits();
    if (flags.contains(ScriptFlag.NO_CLUSTER) && !standalone) {
      throw CommandError.err("Can not run script on cluster, 'no-cluster' flag is set.");
    }
    if (writes && readOnly) {
      throw CommandError.err("Can not execute a script with write flag using *_ro command.");
    }
    boolean crossSlot = standalone || flags.contains(ScriptFlag.ALLOW_CROSS_SLOT_KEYS);
    return new ScriptRun(name, context, args, function, readOnly || !writes, allowOom, crossSlot);
  }

  // --- keeping

  private Script compiled(ScriptContext context, Bytes sha, Bytes text) {
    host.resetIfUnusable();
    Script known = bySha.get(sha);
    if (known != null) {
      return known;
    }
    context.memory().require(COMPILING_COPIES * text.length());
    Shebang shebang = Shebang.ofScript(text.array());
    int function = host.runtime().compileScript(shebang.code(), COMPILING);
    Set<ScriptFlag> flags = shebang.flags() == null ? null : Set.copyOf(shebang.flags());
    Script script = new Script(sha, sha.toString(), flags, function);
    bySha.put(sha, script);
    return script;
  }

  /** The interpreter is gone; the texts stay. */
  void forgetCompiled() {
    bySha.clear();
  }

  /** Returns the name of a text for EVALSHA. */
  public static String shaOf(Bytes text) {
    return LuaRuntime.sha(text.array()).toString();
  }

  /** Keeps a text as if EVAL had brought it. */
  public void preload(Bytes text, StoredScripts stored) {
    remember(LuaRuntime.sha(text.array()), text, stored);
  }

  private void remember(Bytes sha, Bytes text, StoredScripts stored) {
    if (evaluated.put(text, sha) == null) {
      evaluatedTexts.put(sha, text);
      evaluatedBytes += text.length();
    }
    while (evaluated.size() > (evaluatedBytes > host.maxEvaluatedBytes() ? 1 : MAX_EVALUATED)) {
      var oldest = evaluated.pollFirstEntry();
      evaluatedTexts.remove(oldest.getValue());
      evaluatedBytes -= oldest.getKey().length();
      Script script =
          stored.holdsScript(oldest.getValue()) ? null : bySha.remove(oldest.getValue());
      if (script != null) {
        host.runtime().release(script.function());
      }
    }
  }

  /**
   * SCRIPT LOAD: keeps a script, on a primary for good.
   *
   * @return its hash
   */
  public Bytes load(ExecutionContext context, Bytes text) {
    Bytes sha = LuaRuntime.sha(text.array());
    StoredScripts stored = context.keyspaces().scripts();
    if (context.replaying()) {
      stored.addScript(sha, text);
      return sha;
    }
    compiled(context, sha, text);
    if (!logs(context)) {
      // Not this node's to log; it helps those who run scripts here.
      remember(sha, text, stored);
      return sha;
    }
    if (!stored.holdsScript(sha) && !stored.hasRoomFor(text.length())) {
      throw TOO_MUCH_TEXT;
    }
    if (stored.addScript(sha, text)) {
      context
          .effects()
          .record(context.client().database, ascii("script"), ascii("load"), text.array());
    }
    return sha;
  }

  /** Whether it is logged: what clients say to a primary, and what a followed server replicates. */
  private static boolean logs(ExecutionContext context) {
    return context.keepsExpired() || context.scripts().obstacle() != Obstacle.NOT_PRIMARY;
  }

  /** SCRIPT EXISTS for one word. */
  public boolean exists(ExecutionContext context, Args args, int word) {
    Bytes sha = lowerCase(args, word);
    return evaluatedTexts.containsKey(sha) || context.keyspaces().scripts().script(sha) != null;
  }

  /** SCRIPT FLUSH. */
  public void flush(ExecutionContext context) {
    StoredScripts stored = context.keyspaces().scripts();
    if (context.replaying()) {
      stored.flushScripts();
      return;
    }
    for (Script script : bySha.values()) {
      host.runtime().release(script.function());
    }
    // Upstream begins with a new interpreter: what scripts held is given back at once here, too.
    if (!bySha.isEmpty()) {
      host.runtime().collect();
    }
    host.workers().flush();
    bySha.clear();
    evaluated.clear();
    evaluatedTexts.clear();
    evaluatedBytes = 0;
    if (logs(context) && stored.flushScripts()) {
      context.effects().record(context.client().database, ascii("script"), ascii("flush"));
    }
  }

  // --- figures

  /** Scripts that EVALSHA finds. */
  public int count(StoredScripts stored) {
    int count = stored.all().size();
    for (Bytes sha : evaluatedTexts.keySet()) {
      count += stored.holdsScript(sha) ? 0 : 1;
    }
    return count;
  }

  /** Bytes of the texts of scripts that only EVAL brought. */
  public long evaluatedBytes() {
    return evaluatedBytes;
  }
}
