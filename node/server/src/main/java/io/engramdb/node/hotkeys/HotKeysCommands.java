package io.engramdb.node.hotkeys;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NOT_REPEATABLE;
import static io.engramdb.node.command.ReplyMerge.CONCATENATE_NON_NULL;
import static io.engramdb.node.command.ReplyMerge.FIRST;
import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.Routing;
import io.engramdb.node.commands.HelpReply;
import io.engramdb.node.engine.Keyspaces;
import java.util.List;

/** {@code HOTKEYS}, as in Redis 8.8. A run belongs to one node, whatever its role is or becomes. */
record HotKeysCommands(TrafficMeter traffic) implements CommandFamily {
  private static final String SINCE = "8.6.0";

  private static final List<String> HELP =
      List.of(
          "START METRICS <n> [CPU] [NET] [COUNT <keys>] [DURATION <seconds>] [SAMPLE <ratio>]"
              + " [SLOTS <n> <slot> ...]",
          "    Begins to rank keys by CPU time, by network traffic, or by both. By default it"
              + " lists",
          "    10 keys, measures every command of every slot, and runs until STOP.",
          "STOP",
          "    Ends the run and keeps its results.",
          "GET",
          "    The results of the active or last run.",
          "RESET",
          "    Discards the results of a run that has ended.");

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL);
    table.within(table.container("hotkeys", SINCE, -2).add(ON_ANCHOR));
    table
        .other("start", SINCE, -2, this::start)
        .flags(ADMIN, NOSCRIPT, NOT_REPEATABLE)
        .add(KEYLESS, Routing.allShards(FIRST), Restriction.NONE);
    table
        .other("stop", SINCE, 2, this::stop)
        .flags(ADMIN, NOSCRIPT)
        .add(KEYLESS, Routing.allShards(FIRST), Restriction.NONE);
    table
        .other("get", SINCE, 2, this::get)
        .flags(ADMIN, NOSCRIPT)
        .add(KEYLESS, Routing.allShards(CONCATENATE_NON_NULL), Restriction.NONE);
    table
        .other("reset", SINCE, 2, this::reset)
        .flags(ADMIN, NOSCRIPT)
        .add(KEYLESS, Routing.allShards(FIRST), Restriction.NONE);
    HelpReply.row(table, "8.6.1", "HOTKEYS", HELP);
    table.topLevel();
  }

  private void start(ExecutionContext context, Args args, ReplyWriter reply) {
    if (traffic.isTracking()) {
      throw CommandError.err("hotkey tracking session already in progress");
    }
    Keyspaces keyspaces = context.keyspaces();
    boolean seesCluster = keyspaces.hasSlots() && !context.client().viaEndpoint;
    traffic.startRun(TrackingOptions.parse(args, seesCluster ? keyspaces.ownedSlots() : null));
    reply.ok();
  }

  private void stop(ExecutionContext context, Args args, ReplyWriter reply) {
    if (traffic.stopRun()) {
      reply.ok();
    } else {
      reply.nil();
    }
  }

  private void get(ExecutionContext context, Args args, ReplyWriter reply) {
    KeyName.requireAccessToAll(context, args);
    TrackingRun run = traffic.run();
    if (run == null) {
      reply.nil();
    } else {
      reply.array(1);
      run.report(context.keyspaces().ownedSlots(), reply);
    }
  }

  private void reset(ExecutionContext context, Args args, ReplyWriter reply) {
    if (traffic.isTracking()) {
      throw CommandError.err("hotkey tracking session in progress, stop tracking first");
    }
    traffic.discardRun();
    reply.ok();
  }
}
