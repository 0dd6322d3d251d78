package io.engramdb.node.sentinel;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.ServerIdentity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The commands of the {@code sentinel-port}. Its clients need not log in and bypass the ACL, so
 * nothing here may reach data or other connections.
 */
public final class SentinelPort {

  private static final Set<String> UNCHANGED =
      Set.of(
          "auth",
          "hello",
          "ping",
          "quit",
          "unsubscribe",
          "punsubscribe",
          "client",
          "client|id",
          "client|getname",
          "client|setname",
          "client|setinfo");
  private static final int MAX_SUBSCRIPTIONS = 64;
  private static final int MAX_CHANNEL_BYTES = 64;

  private SentinelPort() {}

  /** Maps each command that the port serves to its variant there. */
  public static Map<CommandSpec, CommandSpec> commands(
      CommandTable table, Supplier<SentinelView> views) {
    Map<CommandSpec, CommandSpec> commands = new HashMap<>();
    for (CommandSpec spec : table.all()) {
      CommandSpec variant =
          switch (spec.fullName()) {
            case "role" -> spec.withHandler((_, _, reply) -> role(views.get(), reply));
            case "info" ->
                spec.withHandler(
                    (context, args, reply) ->
                        info(views.get(), context.client().identity.get(), args, reply));
            case "subscribe", "psubscribe" -> spec.withHandler(bounded(spec.handler()));
            default ->
                spec.group() == CommandGroup.SENTINEL || UNCHANGED.contains(spec.fullName())
                    ? spec
                    : null;
          };
      if (variant != null) {
        commands.put(spec, variant);
      }
    }
    return commands;
  }

  private static CommandHandler bounded(CommandHandler subscribe) {
    return (context, args, reply) -> {
      for (int i = 1; i < args.count(); i++) {
        if (args.length(i) > MAX_CHANNEL_BYTES
            || context.client().subscriptions.count() + i > MAX_SUBSCRIPTIONS) {
          throw CommandError.err(
              String.format(
                  Locale.ROOT,
                  "The Sentinel port allows %d subscriptions of up to %d bytes",
                  MAX_SUBSCRIPTIONS,
                  MAX_CHANNEL_BYTES));
        }
      }
      subscribe.execute(context, args, reply);
    };
  }

  private static void role(SentinelView view, ReplyWriter reply) {
    reply.array(2);
    reply.bulk("sentinel");
    reply.array(1);
    reply.bulk(view.name());
  }

  private static void info(
      SentinelView view, ServerIdentity identity, Args args, ReplyWriter reply) {
    List<String> sections = new ArrayList<>();
    if (wants(args, "SERVER")) {
      sections.add(
          """
          # Server
          redis_version:%s
          redis_mode:sentinel
          run_id:%s
          """
              .formatted(identity.redisVersion(), view.cluster().self().id()));
    }
    if (wants(args, "SENTINEL")) {
      sections.add(sentinelSection(view));
    }
    String text = String.join("\n", sections).replace("\n", "\r\n");
    reply.verbatim("txt", text.getBytes(StandardCharsets.UTF_8));
  }

  private static boolean wants(Args args, String section) {
    boolean wanted = args.count() == 1;
    for (int i = 1; i < args.count(); i++) {
      wanted |=
          args.is(i, section)
              || args.is(i, "DEFAULT")
              || args.is(i, "ALL")
              || args.is(i, "EVERYTHING");
    }
    return wanted;
  }

  private static String sentinelSection(SentinelView view) {
    SentinelView.Instance master = view.master();
    String text =
        String.format(
            Locale.ROOT,
            """
            # Sentinel
            sentinel_masters:%d
            sentinel_tilt:0
            sentinel_tilt_since_seconds:-1
            sentinel_running_scripts:0
            sentinel_scripts_queue_length:0
            sentinel_simulate_failure_flags:0
            """,
            master == null ? 0 : 1);
    if (master == null) {
      return text;
    }
    return text
        + String.format(
            Locale.ROOT,
            "master0:name=%s,status=%s,address=%s:%d,slaves=%d,sentinels=%d\n",
            view.name(),
            master.up() ? "ok" : "odown",
            master.address().host(),
            master.address().port(),
            view.replicas().size(),
            view.sentinels(true).size() + 1);
  }
}
