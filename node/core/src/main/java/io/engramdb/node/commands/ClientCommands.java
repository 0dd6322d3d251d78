package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.LOADING;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.CommandFlag.WHILE_PAUSED;
import static io.engramdb.node.command.ReplyMerge.FIRST;
import static io.engramdb.node.command.ReplyMerge.SUM;
import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientDirectory;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClientState.ReplyMode;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.CommandTable.Builder.Row;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.Crossing;
import io.engramdb.node.command.Durability;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.MaintenanceNotices;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.engine.ExpiryHolds;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.security.UserRegistry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * CLIENT: what is known of connections, and what may be done to them; for caching see {@link
 * TrackingCommands}. Upstream: Redis 7.2 {@code networking.c}.
 */
public final class ClientCommands implements CommandFamily {

  private static final List<String> HELP =
      List.of(
          "CACHING (YES|NO)",
          "    Whether the keys of the next command are tracked.",
          "CAPA <capability> [...]",
          "    Declare what the client supports. REDIRECT: replicas redirect it to the primary.",
          "CONSISTENCY [LINEARIZABLE|DEFAULT]",
          "    Set or show whether replicas serve this connection without staleness.",
          "DURABILITY [SYNC|ASYNC]",
          "    Set or show whether replies wait until the writes are durable.",
          "GETNAME",
          "    The name that this connection has been given.",
          "GETREDIR",
          "    Number of the client that invalidations go to; 0: this one, -1: tracking is off.",
          "HOLD-EXPIRY (ON|OFF)",
          "    Keep expired keys for this connection, which replays another server's commands.",
          "ID",
          "    The number of this connection.",
          "INFO",
          "    This connection as one line of CLIENT LIST.",
          "KILL <ip:port>",
          "    Close the connection from that address.",
          "KILL <option> <value> [<option> <value> [...]]",
          "    Close every connection for which all options hold:",
          "    * ADDR <ip:port>, IP <ip>, LADDR <ip:port>: its address, or ours",
          "    * ID <client-id> [...]: its number",
          "    * TYPE (NORMAL|MASTER|REPLICA|PUBSUB): its kind",
          "    * USER <username>: who it has logged in as",
          "    * NAME, LIB-NAME, LIB-VER, DB, FLAGS, CAPA <value>: that field of CLIENT LIST",
          "    * NOT-<one of the above> <value>: the opposite",
          "    * MAXAGE <seconds>, IDLE <seconds>: connected, or idle, for at least so long",
          "    * SKIPME (YES|NO): never this one (default: yes)",
          "LIST [<option> <value> [...]]",
          "    All connections, or those that the options of KILL select, one per line.",
          "MAINT_NOTIFICATIONS (ON|OFF) [MOVING-ENDPOINT-TYPE <type>]",
          "    Receive a MOVING push before the endpoint's node stops.",
          "NO-EVICT (ON|OFF)",
          "    Keep this connection when connections are closed for want of memory.",
          "NO-TOUCH (ON|OFF)",
          "    Let reads of this connection not count as use of a key.",
          "PAUSE <timeout> [WRITE|ALL]",
          "    Let commands, or only writes, wait for that many milliseconds.",
          "REPLY (ON|OFF|SKIP)",
          "    Send replies, send none, or leave out the next one.",
          "SETINFO (LIB-NAME|LIB-VER) <value>",
          "    The client library's name or version.",
          "SETNAME <name>",
          "    Give this connection a name.",
          "TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]]",
          "         [OPTIN] [OPTOUT] [NOLOOP]",
          "    Tell this connection, or another one, when keys change that it has read.",
          "TRACKINGINFO",
          "    How keys are tracked for this connection.",
          "UNBLOCK <client-id> [TIMEOUT|ERROR]",
          "    End the wait of a blocked client.",
          "UNPAUSE",
          "    End a pause.");

  private final UserRegistry users;
  private final Supplier<ClientDirectory> clients;
  private final TrackingCommands tracking;

  /**
   * @param clients asked only when a command runs, as is the hub: both are made after the table
   */
  public ClientCommands(
      UserRegistry users, Supplier<ClientDirectory> clients, Supplier<MessageHub> hub) {
    this.users = users;
    this.clients = clients;
    this.tracking = new TrackingCommands(clients, hub);
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.CONNECTION, FeatureVersion.INITIAL);
    table.within(table.container("client", "2.4.0", -2).add(ON_ANCHOR));
    plain(table, "capa", "8.0.0", -3, ClientCommands::capa)
        .flags(CommandFlag.ALLOW_BUSY)
        .add(ON_ANCHOR);
    plain(table, "consistency", "7.2.0", -2, ClientCommands::consistency)
        .flags(CommandFlag.NO_MULTI)
        .add(KEYLESS, Routing.of(Policy.SETTING));
    plain(table, "durability", "7.2.0", -2, ClientCommands::durability)
        .flags(CommandFlag.NO_MULTI)
        .add(KEYLESS, Routing.of(Policy.SETTING));
    plain(table, "getname", "2.6.9", 2, ClientCommands::getName)
        .flags(CommandFlag.INFORMS)
        .add(KEYLESS, Routing.ANY_NODE);
    // The endpoint could not keep a hold through a failover, or in a command across shards.
    admin(table, "hold-expiry", "7.2.0", 3, ClientCommands::holdExpiry)
        .requires(FeatureVersion.EXTENDED_TRANSACTIONS)
        .flags(CommandFlag.NO_MULTI)
        .add(KEYLESS, Routing.of(Policy.HIDDEN), Restriction.NONE);
    plain(table, "id", "5.0.0", 2, ClientCommands::id)
        .flags(CommandFlag.KEEPS_BEHAVIOR, CommandFlag.INFORMS)
        .add(KEYLESS, Routing.of(Policy.LISTEN));
    plain(table, "info", "6.2.0", 2, this::info).flags(CommandFlag.INFORMS).add(ON_ANCHOR);
    admin(table, "kill", "2.4.0", -3, this::kill)
        .add(KEYLESS, Routing.ANCHOR.forWholeCluster(), Restriction.NONE);
    admin(table, "list", "2.4.0", -2, this::list)
        .add(KEYLESS, Routing.ANCHOR.forWholeCluster(), MemoryCost.COPIED, Restriction.NONE);
    // go-redis fails if one node accepts this and another refuses it.
    plain(table, "maint_notifications", "7.2.0", -3, ClientCommands::maintNotifications)
        .requires(FeatureVersion.EXTENDED_TRANSACTIONS)
        .flags(
            CommandFlag.NO_MULTI,
            CommandFlag.ALLOW_BUSY,
            CommandFlag.KEEPS_BEHAVIOR,
            CommandFlag.CHOOSES_NOTICES)
        .add(KEYLESS, Routing.of(Policy.SETTING));
    admin(table, "no-evict", "7.0.0", 3, ClientCommands::noEvict)
        .flags(CommandFlag.KEEPS_BEHAVIOR)
        .add(KEYLESS, Routing.of(Policy.SETTING), Restriction.NONE);
    plain(table, "no-touch", "7.2.0", 3, ClientCommands::noTouch)
        .add(KEYLESS, Routing.of(Policy.SETTING));
    admin(table, "pause", "2.9.50", -3, this::pause)
        .add(
            KEYLESS,
            Routing.allShards(FIRST),
            Restriction.NONE,
            Crossing.withUnnamedKeysIf(_ -> true));
    plain(table, "reply", "3.2.0", 3, ClientCommands::reply)
        .add(KEYLESS, Routing.of(Policy.REPLY_MODE));
    plain(table, "setinfo", "7.2.0", 4, ClientCommands::setInfo)
        .flags(CommandFlag.KEEPS_BEHAVIOR)
        .add(KEYLESS, Routing.of(Policy.SETTING), MemoryCost.COPIED_TWICE);
    plain(table, "setname", "2.6.9", 3, ClientCommands::setName)
        .flags(CommandFlag.KEEPS_BEHAVIOR)
        .add(KEYLESS, Routing.of(Policy.SETTING), MemoryCost.COPIED_TWICE);
    tracking.register(table);
    admin(table, "unblock", "5.0.0", -3, this::unblock)
        .add(KEYLESS, Routing.allShards(SUM), Restriction.NONE);
    admin(table, "unpause", "6.2.0", 2, this::unpause)
        .flags(WHILE_PAUSED)
        .add(KEYLESS, Routing.allShards(FIRST), Restriction.NONE);
    table
        .other("help", "5.0.0", 2, (context, args, out) -> HelpReply.write(out, "CLIENT", HELP))
        .flags(LOADING, STALE)
        .add(ON_ANCHOR);
    table.topLevel();
  }

  /**
   * {@code CLIENT CONSISTENCY [LINEARIZABLE|DEFAULT]}; reply: OK, or the mode; no effects; O(1).
   */
  private static void consistency(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() == 2) {
      reply.bulk(context.client().linearizable ? "linearizable" : "default");
    } else if (args.count() == 3 && (args.is(2, "LINEARIZABLE") || args.is(2, "DEFAULT"))) {
      context.client().linearizable = args.is(2, "LINEARIZABLE");
      reply.ok();
    } else {
      throw CommandError.SYNTAX;
    }
  }

  /** {@code CLIENT DURABILITY [SYNC|ASYNC]}; reply: OK, or the level; no effects; O(1). */
  private static void durability(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() == 2) {
      reply.bulk(context.client().isAsync() ? "async" : "sync");
    } else if (args.count() == 3 && (args.is(2, "SYNC") || args.is(2, "ASYNC"))) {
      context.client().durability = args.is(2, "SYNC") ? Durability.SYNC : Durability.ASYNC;
      reply.ok();
    } else {
      throw CommandError.SYNTAX;
    }
  }

  /** {@code CLIENT HOLD-EXPIRY ON|OFF}; reply: OK, or the hold's outcome; no effects; O(1). */
  private static void holdExpiry(ExecutionContext context, Args args, ReplyWriter reply) {
    ExpiryHolds holds = context.keyspaces().expiryHolds();
    if (!isOn(args, 2)) {
      reply.bulk(holds.end(context.client().id).word());
    } else if (context.operations() != null) {
      throw CommandError.err("an active-active region cannot hold expiry");
    } else {
      holds.begin(context.client().id);
      reply.ok();
    }
  }

  /** {@code CLIENT MAINT_NOTIFICATIONS ON|OFF [option value]}; reply: OK; no effects; O(1). */
  private static void maintNotifications(ExecutionContext context, Args args, ReplyWriter reply) {
    var _ = MaintenanceNotices.parse(args);
    reply.ok();
  }

  private static Row plain(
      CommandTable.Builder table, String name, String since, int arity, CommandHandler handler) {
    return table.other(name, since, arity, handler).flags(NOSCRIPT, LOADING, STALE);
  }

  private static Row admin(
      CommandTable.Builder table, String name, String since, int arity, CommandHandler handler) {
    return plain(table, name, since, arity, handler).flags(ADMIN);
  }

  /** {@code CLIENT CAPA capability ...}; reply: OK, also for unknown ones; no effects; O(1). */
  private static void capa(ExecutionContext context, Args args, ReplyWriter out) {
    for (int word = 2; word < args.count(); word++) {
      context.client().followsRedirects |= args.is(word, "REDIRECT");
      context.client().knowsDatabaseSlots |= args.is(word, "DATABASES");
    }
    out.ok();
  }

  /** {@code CLIENT GETNAME}; reply: bulk string or null; no effects; O(1). */
  private static void getName(ExecutionContext context, Args args, ReplyWriter out) {
    Bytes name = context.client().name;
    if (name.length() == 0) {
      out.nil();
    } else {
      out.bulk(name.array());
    }
  }

  /** {@code CLIENT ID}; reply: integer; no effects; O(1). */
  private static void id(ExecutionContext context, Args args, ReplyWriter out) {
    out.integer(context.client().id);
  }

  /** {@code CLIENT INFO}; reply: one line of CLIENT LIST; no effects; O(1). */
  private void info(ExecutionContext context, Args args, ReplyWriter out) {
    StringBuilder lines = new StringBuilder();
    ConnectedClient self = clients.get().find(context.client().id);
    if (self != null) {
      line(lines, self, context, args);
    }
    out.verbatim("txt", latin1(lines));
  }

  /** {@code CLIENT LIST [option value ...]}; reply: text; no effects; O(connections). */
  private void list(ExecutionContext context, Args args, ReplyWriter out) {
    StringBuilder lines = new StringBuilder();
    ClientFilter.ofList(context, args, users)
        .forEach(clients.get(), client -> line(lines, client, context, args));
    out.verbatim("txt", latin1(lines));
  }

  private static void line(
      StringBuilder lines, ConnectedClient client, ExecutionContext context, Args args) {
    boolean self = client.state() == context.client();
    int start = lines.length();
    ClientLine.append(lines, client, context.nowMs(), self ? args.sizeBytes() : 0);
    lines.append('\n');
    // The builder with its spare room, the string, and its bytes.
    context.memory().reserve(4L * (lines.length() - start));
  }

  private static byte[] latin1(StringBuilder text) {
    return text.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  /**
   * {@code CLIENT KILL ip:port} or {@code CLIENT KILL option value ...}; reply: OK, or the number
   * of connections closed; no effects; O(connections).
   */
  private void kill(ExecutionContext context, Args args, ReplyWriter out) {
    if (args.count() == 3) {
      String address = args.text(2);
      if (kill(context, client -> client.state().address.equals(address)) == 0) {
        throw CommandError.err("No such client");
      }
      out.ok();
      return;
    }
    out.integer(kill(context, ClientFilter.ofKill(context, args, users)::accepts));
  }

  /** Closes the clients; the one who asks gets its reply first. */
  private int kill(ExecutionContext context, Predicate<ConnectedClient> filter) {
    ClientState asker = context.client();
    int killed =
        clients
            .get()
            .kill(
                client -> client.state() != asker && filter.test(client) && mayEnd(asker, client));
    ConnectedClient self = clients.get().find(asker.id);
    if (self != null && filter.test(self)) {
      asker.closeAfterReply = true;
      killed++;
    }
    return killed;
  }

  private static boolean mayEnd(ClientState asker, ConnectedClient client) {
    return !asker.isRestricted() || !client.state().isProtected();
  }

  /** {@code CLIENT NO-EVICT ON|OFF}; reply: OK; no effects; O(1). */
  private static void noEvict(ExecutionContext context, Args args, ReplyWriter out) {
    context.client().noEvict = isOn(args, 2);
    out.ok();
  }

  /** {@code CLIENT NO-TOUCH ON|OFF}; reply: OK; no effects; O(1). */
  private static void noTouch(ExecutionContext context, Args args, ReplyWriter out) {
    context.client().noTouch = isOn(args, 2);
    out.ok();
  }

  private static boolean isOn(Args args, int word) {
    if (args.is(word, "ON")) {
      return true;
    }
    if (args.is(word, "OFF")) {
      return false;
    }
    throw CommandError.SYNTAX;
  }

  /** {@code CLIENT PAUSE milliseconds [WRITE|ALL]}; reply: OK; no effects; O(1). */
  private void pause(ExecutionContext context, Args args, ReplyWriter out) {
    boolean writesOnly = args.count() == 4 && args.is(3, "WRITE");
    if (args.count() > 4) {
      throw HelpReply.unknownOrArity(args);
    }
    if (args.count() == 4 && !writesOnly && !args.is(3, "ALL")) {
      throw CommandError.err("CLIENT PAUSE mode must be WRITE or ALL");
    }
    long timeoutMs = args.longAt(2, CommandError.err("timeout is not an integer or out of range"));
    if (timeoutMs < 0) {
      throw CommandError.err("timeout is negative");
    }
    if (timeoutMs > Long.MAX_VALUE - context.nowMs()) {
      throw CommandError.err("timeout is out of range");
    }
    clients.get().pause(context.nowMs() + timeoutMs, writesOnly, context.client());
    out.ok();
  }

  /** {@code CLIENT UNPAUSE}; reply: OK; no effects; O(connections that waited). */
  private void unpause(ExecutionContext context, Args args, ReplyWriter out) {
    clients.get().unpause(context.client());
    out.ok();
  }

  /** {@code CLIENT REPLY ON|OFF|SKIP}; reply: OK for ON, else none; no effects; O(1). */
  private static void reply(ExecutionContext context, Args args, ReplyWriter out) {
    ClientState client = context.client();
    if (args.is(2, "ON")) {
      client.replyMode = ReplyMode.ON;
    } else if (args.is(2, "OFF")) {
      client.replyMode = ReplyMode.OFF;
    } else if (!args.is(2, "SKIP")) {
      throw CommandError.SYNTAX;
    } else if (client.replyMode != ReplyMode.OFF) {
      client.replyMode = ReplyMode.SKIP_NEXT;
    }
    // The session takes this back unless replies are on.
    out.ok();
  }

  /** {@code CLIENT SETINFO LIB-NAME|LIB-VER value}; reply: OK; no effects; O(1). */
  private static void setInfo(ExecutionContext context, Args args, ReplyWriter out) {
    ClientState client = context.client();
    if (args.is(2, "LIB-NAME")) {
      ClientWords.check(args, 3, args.text(2));
      client.libraryName = args.bytes(3);
    } else if (args.is(2, "LIB-VER")) {
      ClientWords.check(args, 3, args.text(2));
      client.libraryVersion = args.bytes(3);
    } else {
      throw CommandError.err("Unrecognized option '" + args.textToZero(2) + "'");
    }
    out.ok();
  }

  /** {@code CLIENT SETNAME name}; reply: OK; no effects; O(1). */
  private static void setName(ExecutionContext context, Args args, ReplyWriter out) {
    ClientWords.checkName(args, 2);
    context.client().name = args.bytes(2);
    out.ok();
  }

  /** {@code CLIENT UNBLOCK id [TIMEOUT|ERROR]}; reply: 1 or 0; no effects; O(1). */
  private void unblock(ExecutionContext context, Args args, ReplyWriter out) {
    boolean withError = args.count() == 4 && args.is(3, "ERROR");
    if (args.count() > 4) {
      throw HelpReply.unknownOrArity(args);
    }
    if (args.count() == 4 && !withError && !args.is(3, "TIMEOUT")) {
      throw CommandError.err("CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
    }
    ConnectedClient client = clients.get().find(args.longAt(2));
    boolean unblocked =
        client != null
            && mayEnd(context.client(), client)
            && clients.get().unblock(client, withError);
    out.integer(unblocked ? 1 : 0);
  }
}
