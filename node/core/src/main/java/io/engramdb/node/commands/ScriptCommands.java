package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ALLOW_BUSY;
import static io.engramdb.node.command.CommandFlag.ALWAYS_SYNC;
import static io.engramdb.node.command.CommandFlag.ENGRAM_ONLY;
import static io.engramdb.node.command.CommandFlag.FROM_SOURCE;
import static io.engramdb.node.command.CommandFlag.INFORMS;
import static io.engramdb.node.command.CommandFlag.MAY_REPLICATE;
import static io.engramdb.node.command.CommandFlag.MOVABLE_KEYS;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NOT_REPEATABLE;
import static io.engramdb.node.command.CommandFlag.NO_MANDATORY_KEYS;
import static io.engramdb.node.command.CommandFlag.READONLY;
import static io.engramdb.node.command.CommandFlag.SKIP_MONITOR;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.ReplyMerge.ANY_SUCCESS;
import static io.engramdb.node.command.ReplyMerge.FIRST;
import static io.engramdb.node.command.ReplyMerge.MINIMUM;
import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;
import static io.engramdb.node.command.Traits.READS;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.script.ScriptHost;
import java.util.List;

/**
 * EVAL and its kin, SCRIPT.
 *
 * <p>A script is one run of effects: in the log stands what its commands have changed, whole, and
 * never the script. Upstream behaviour: Redis {@code eval.c}, {@code script.c}.
 */
public final class ScriptCommands implements CommandFamily {

  private static final List<String> HELP =
      List.of(
          "DEBUG (YES|SYNC|NO)",
          "    Set the debug mode for subsequent scripts executed.",
          "EXISTS <sha1> [<sha1> ...]",
          "    Return information about the existence of the scripts in the script cache.",
          "FLUSH [ASYNC|SYNC]",
          "    Flush the Lua scripts cache. Very dangerous on replicas.",
          "    When called without the optional mode argument, the behavior is determined by the",
          "    lazyfree-lazy-user-flush configuration directive. Valid modes are:",
          "    * ASYNC: Asynchronously flush the scripts cache.",
          "    * SYNC: Synchronously flush the scripts cache.",
          "KILL",
          "    Kill the currently executing Lua script.",
          "LOAD <script>",
          "    Load a script into the scripts cache without executing it.",
          "SHOW <sha1>",
          "    Return the text of a script in the scripts cache.");

  private final ScriptHost host;

  public ScriptCommands(ScriptHost host) {
    this.host = host;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SCRIPTING, FeatureVersion.INITIAL);
    List<KeySpec> changed =
        List.of(KeySpec.countedAt(2).with(KeyFlag.RW, KeyFlag.ACCESS, KeyFlag.UPDATE));
    List<KeySpec> read = List.of(KeySpec.countedAt(2).with(KeyFlag.RO, KeyFlag.ACCESS));
    table
        .keyed("eval", "2.6.0", -3, changed, (cx, args, reply) -> eval(cx, args, false, reply))
        .flags(NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLE_KEYS, MAY_REPLICATE)
        .declaring(args -> host.scripts().declared(args))
        .add(READS);
    table
        .keyed("evalsha", "2.6.0", -3, changed, (cx, args, reply) -> sha(cx, args, false, reply))
        .flags(NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLE_KEYS, MAY_REPLICATE)
        .declaring(args -> host.scripts().declaredSha(args))
        .add(READS);
    table
        .keyed("eval_ro", "7.0.0", -3, read, (cx, args, reply) -> eval(cx, args, true, reply))
        .flags(READONLY, NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLE_KEYS)
        .add(READS);
    table
        .keyed("evalsha_ro", "7.0.0", -3, read, (cx, args, reply) -> sha(cx, args, true, reply))
        .flags(READONLY, NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLE_KEYS)
        .add(READS);
    CommandSpec script = table.container("script", "2.6.0", -2).add(ON_ANCHOR);
    table.within(script);
    table
        .other("load", "2.6.0", 3, this::load)
        .flags(NOSCRIPT, STALE, FROM_SOURCE, ENGRAM_ONLY, ALWAYS_SYNC)
        .add(KEYLESS, Routing.allShards(FIRST), MemoryCost.STORED);
    table
        .other("exists", "2.6.0", -3, this::exists)
        .flags(NOSCRIPT, INFORMS)
        .add(KEYLESS, Routing.allShards(MINIMUM), MemoryCost.COPIED_TWICE);
    table
        .other("show", "8.0.0", 3, this::show)
        .flags(NOSCRIPT, STALE)
        .add(KEYLESS, Routing.allShards(ANY_SUCCESS));
    table
        .other("flush", "2.6.0", -2, this::flush)
        .flags(NOSCRIPT, FROM_SOURCE, ENGRAM_ONLY, NOT_REPEATABLE, ALWAYS_SYNC)
        .add(KEYLESS, Routing.allShards(FIRST));
    table
        .other("kill", "2.6.0", 2, this::kill)
        .flags(NOSCRIPT, ALLOW_BUSY, NOT_REPEATABLE)
        .add(KEYLESS, Routing.allShards(ANY_SUCCESS));
    table.other("debug", "3.2.0", 3, ScriptCommands::debug).flags(NOSCRIPT).add(ON_ANCHOR);
    HelpReply.row(table, "5.0.0", "SCRIPT", HELP);
    table.topLevel();
  }

  /**
   * {@code EVAL script numkeys [key …] [arg …]}: what the script returns, or its error; effects of
   * the commands that it called, as one run, also if it ended with an error; cost of the script.
   */
  private void eval(ExecutionContext context, Args args, boolean readOnly, ReplyWriter reply) {
    host.scripts().eval(context, args, readOnly, reply);
  }

  /** {@code EVALSHA sha1 numkeys [key …] [arg …]}: as EVAL, or NOSCRIPT. */
  private void sha(ExecutionContext context, Args args, boolean readOnly, ReplyWriter reply) {
    host.scripts().evalSha(context, args, readOnly, reply);
  }

  /** {@code SCRIPT LOAD script}: its hash; the effect is the request; O(length). */
  private void load(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.bulk(host.scripts().load(context, args.bytes(2)).array());
  }

  /** {@code SCRIPT EXISTS sha1 …}: array of 1 and 0; no effects; O(hashes). */
  private void exists(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.array(args.count() - 2);
    for (int i = 2; i < args.count(); i++) {
      reply.integer(host.scripts().exists(context, args, i) ? 1 : 0);
    }
  }

  /** {@code SCRIPT SHOW sha1}: the script's text, or NOSCRIPT; no effects; O(length). */
  private void show(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.bulk(host.scripts().show(context, args).array());
  }

  /** {@code SCRIPT FLUSH [ASYNC|SYNC]}: OK; the effect is the request; O(scripts). */
  private void flush(ExecutionContext context, Args args, ReplyWriter reply) {
    boolean known = args.count() == 3 && (args.is(2, "SYNC") || args.is(2, "ASYNC"));
    if (args.count() > 2 && !known) {
      throw CommandError.err("SCRIPT FLUSH only support SYNC|ASYNC option");
    }
    host.scripts().flush(context);
    reply.ok();
  }

  /** {@code SCRIPT KILL}: OK, or NOTBUSY unless a script runs for too long; no effects; O(1). */
  private void kill(ExecutionContext context, Args args, ReplyWriter reply) {
    host.kill(false);
    reply.ok();
  }

  /** {@code SCRIPT DEBUG YES|SYNC|NO}: there is no debugger, NO is as it is; no effects; O(1). */
  private static void debug(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.is(2, "NO")) {
      reply.ok();
    } else if (args.is(2, "YES") || args.is(2, "SYNC")) {
      throw CommandError.err("the script debugger is not supported");
    } else {
      throw CommandError.err("Use SCRIPT DEBUG YES/SYNC/NO");
    }
  }
}
