package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ALLOW_BUSY;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.CommandFlag.INFORMS;
import static io.engramdb.node.command.CommandFlag.LOADING;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NO_AUTH;
import static io.engramdb.node.command.CommandFlag.RUNS_IN_MULTI;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.CommandFlag.WHILE_SUBSCRIBED;
import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.AclCategory;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClientState.ReplyMode;
import io.engramdb.node.command.ClusterDatabases;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DatabaseUse;
import io.engramdb.node.command.Durability;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.Secrets;
import io.engramdb.node.command.ServerIdentity;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.security.AclLog;
import io.engramdb.node.security.JwtLogin;
import io.engramdb.node.security.TokenLogin;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.security.Verdict;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * PING, ECHO, AUTH, HELLO, SELECT, RESET, QUIT, READONLY, READWRITE, ASKING: what a client settles
 * with the server about its own connection. Upstream: Redis 7.2 {@code networking.c}, {@code
 * acl.c}.
 */
public final class ConnectionCommands implements CommandFamily {

  private static final CommandError WRONG_PASSWORD =
      new CommandError("WRONGPASS", "invalid username-password pair or user is disabled.");

  private static final CommandError TOKEN_IN_TRANSACTION =
      CommandError.err("Token login is not allowed inside a transaction");

  private static final CommandError ISSUER_UNREACHABLE =
      new CommandError("TRYAGAIN", "The token's key is unknown, and its issuer is unreachable");

  private static final CommandError NO_PASSWORD_SET =
      CommandError.err(
          "AUTH <password> called without any password configured for the default user. Are you"
              + " sure your configuration is correct?");

  private static final CommandError BAD_PROTOCOL =
      new CommandError("NOPROTO", "unsupported protocol version");

  private static final CommandError HELLO_WITHOUT_LOGIN =
      new CommandError(
          "NOAUTH",
          "HELLO must be called with the client already authenticated, otherwise the HELLO <proto>"
              + " AUTH <user> <pass> option can be used to authenticate the client and select the"
              + " RESP protocol version at the same time");

  private static final CommandError NO_CLUSTER =
      CommandError.err("This instance has cluster support disabled");

  private static final CommandError NOT_AN_INT =
      CommandError.err(
          "value is out of range, value must between "
              + Integer.MIN_VALUE
              + " and "
              + Integer.MAX_VALUE);

  private static final byte[] PONG = {'P', 'O', 'N', 'G'};
  private static final byte[] PONG_WORD = {'p', 'o', 'n', 'g'};
  private static final byte[] RESET = {'R', 'E', 'S', 'E', 'T'};

  private final UserRegistry users;
  private final ShardStatus status;
  private final boolean clusterEnabled;
  private final Consumer<ClientState> silence;

  /**
   * @param silence lets a client hear nothing any more that it has not asked for
   */
  public ConnectionCommands(
      UserRegistry users,
      ShardStatus status,
      boolean clusterEnabled,
      Consumer<ClientState> silence) {
    this.users = users;
    this.status = status;
    this.clusterEnabled = clusterEnabled;
    this.silence = silence;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.CONNECTION, FeatureVersion.INITIAL);
    table
        .other("ping", "1.0.0", -1, ConnectionCommands::ping)
        .flags(FAST, WHILE_SUBSCRIBED, INFORMS)
        .add(KEYLESS, Routing.ANY_NODE, MemoryCost.COPIED);
    table
        .other("echo", "1.0.0", 2, ConnectionCommands::echo)
        .flags(LOADING, STALE, FAST, INFORMS)
        .add(KEYLESS, Routing.ANY_NODE, MemoryCost.COPIED);
    table
        .other("auth", "1.0.0", -2, this::auth)
        .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
        .add(KEYLESS, Routing.of(Policy.SETTING), MemoryCost.COPIED, Secrets.from(1));
    table
        .other("hello", "6.0.0", -1, this::hello)
        .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
        .add(KEYLESS, Routing.of(Policy.SETTING), Secrets.ofOptions(2, Map.of("AUTH", 2)));
    table
        .other("select", "1.0.0", 2, this::select)
        .flags(LOADING, STALE, FAST)
        .add(KEYLESS, Routing.of(Policy.SETTING), DatabaseUse.SELECTS);
    table
        .other("reset", "6.2.0", 1, this::reset)
        .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY, RUNS_IN_MULTI, WHILE_SUBSCRIBED)
        .add(KEYLESS, Routing.of(Policy.RESET));
    table
        .other("quit", "1.0.0", -1, ConnectionCommands::quit)
        .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY, RUNS_IN_MULTI, WHILE_SUBSCRIBED)
        .add(KEYLESS, Routing.of(Policy.QUIT));
    table.group(CommandGroup.CLUSTER, FeatureVersion.INITIAL);
    table
        .other("readonly", "3.0.0", 1, (context, args, reply) -> readOnly(context, reply, true))
        .flags(LOADING, STALE, FAST)
        .categories(AclCategory.CONNECTION)
        .add(ON_ANCHOR);
    table
        .other("readwrite", "3.0.0", 1, (context, args, reply) -> readOnly(context, reply, false))
        .flags(LOADING, STALE, FAST)
        .categories(AclCategory.CONNECTION)
        .add(ON_ANCHOR);
    table
        .other("asking", "3.0.0", 1, this::asking)
        .flags(FAST)
        .categories(AclCategory.CONNECTION)
        .add(ON_ANCHOR);
  }

  /** {@code PING [message]}; reply: PONG or the message; no effects; O(1). */
  private static void ping(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() > 2) {
      throw CommandError.arity("ping");
    }
    if (context.client().protocol == 2 && context.client().subscriptions.any()) {
      // Told from the messages by its form, which is theirs.
      reply.array(2);
      reply.bulk(PONG_WORD);
      reply.bulk(
          args.array(), args.offset(args.count() - 1), args.count() == 1 ? 0 : args.length(1));
    } else if (args.count() == 1) {
      reply.simple(PONG);
    } else {
      reply.bulk(args.array(), args.offset(1), args.length(1));
    }
  }

  /** {@code ECHO message}; reply: the message; no effects; O(1). */
  private static void echo(ExecutionContext context, Args args, ReplyWriter reply) {
    reply.bulk(args.array(), args.offset(1), args.length(1));
  }

  /** {@code AUTH [username] password}; reply: OK; no effects; O(length of the password). */
  private void auth(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() > 3) {
      throw CommandError.SYNTAX;
    }
    if (args.count() == 2 && users.defaultUser().anyPassword()) {
      throw NO_PASSWORD_SET;
    }
    String name = args.count() == 2 ? User.DEFAULT_NAME : args.text(1);
    logIn(context, name, args, args.count() - 1);
    reply.ok();
  }

  private void logIn(ExecutionContext context, String name, Args args, int passwordWord) {
    ClientState client = context.client();
    if (users.importers().logIn(client, name, args, passwordWord)) {
      return;
    }
    User user =
        users.authenticate(
            name, args.array(), args.offset(passwordWord), args.length(passwordWord));
    if (user == null
        && users
            .jwt()
            .appliesTo(args.array(), args.offset(passwordWord), args.length(passwordWord))) {
      logInByJwt(context, name, args, passwordWord);
      return;
    }
    if (user == null) {
      users.auditLogin(client, name, /* accepted= */ false);
      throw refuseLogin(client, name, args, WRONG_PASSWORD);
    }
    boolean byToken = users.tokens().appliesTo(user);
    if (byToken && !context.mayDefer()) {
      throw TOKEN_IN_TRANSACTION;
    }
    users.become(client, user);
    users.auditLogin(client, name, /* accepted= */ true);
    if (byToken) {
      client.loginExpiresMs = context.nowMs() + TokenLogin.SESSION_LIFETIME.toMillis();
    }
  }

  private void logInByJwt(ExecutionContext context, String name, Args args, int tokenWord) {
    ClientState client = context.client();
    if (client.transaction.open) {
      // An earlier request may have left a result.
      users.jwt().forget(client);
    }
    JwtLogin.Outcome outcome = users.jwt().authenticate(client, name, args.bytes(tokenWord));
    User user = outcome.user();
    if (user == null) {
      CommandError error =
          switch (outcome.refusal()) {
            case ISSUER_UNREACHABLE -> ISSUER_UNREACHABLE;
            case LOADING -> CommandError.LOADING;
            case NOT_VERIFIED -> TOKEN_IN_TRANSACTION;
            case null, default -> WRONG_PASSWORD;
          };
      throw refuseLogin(client, name, args, error);
    }
    users.become(client, user);
    client.loginExpiresMs = context.nowMs() + TokenLogin.SESSION_LIFETIME.toMillis();
  }

  private CommandError refuseLogin(ClientState client, String name, Args args, CommandError error) {
    AclLog.Context where =
        client.transaction.open ? AclLog.Context.MULTI : AclLog.Context.TOP_LEVEL;
    users.log().add(Verdict.AUTH, where, args.text(0), name, client);
    // The user or its password may be in the part of the log that is not loaded yet.
    return status.loading() ? CommandError.LOADING : error;
  }

  /**
   * {@code HELLO [protocol [AUTH username password] [SETNAME name]]}; reply: map about the server,
   * in the protocol asked for; no effects; O(1).
   */
  private void hello(ExecutionContext context, Args args, ReplyWriter reply) {
    ClientState client = context.client();
    long protocol = 0;
    int passwordWord = 0;
    int nameWord = 0;
    if (args.count() > 1) {
      protocol =
          args.longAt(1, CommandError.err("Protocol version is not an integer or out of range"));
      if (protocol < 2 || protocol > 3) {
        throw BAD_PROTOCOL;
      }
    }
    for (int word = 2; word < args.count(); word++) {
      int left = args.count() - 1 - word;
      if (args.is(word, "AUTH") && left >= 2) {
        passwordWord = word + 2;
        word += 2;
      } else if (args.is(word, "SETNAME") && left >= 1) {
        nameWord = word + 1;
        ClientWords.checkName(args, nameWord);
        word += 1;
      } else {
        throw CommandError.err("Syntax error in HELLO option '" + args.textToZero(word) + "'");
      }
    }
    if (passwordWord > 0) {
      logIn(context, args.text(passwordWord - 1), args, passwordWord);
    }
    if (users.needsLogin(client)) {
      throw HELLO_WITHOUT_LOGIN;
    }
    if (nameWord > 0) {
      client.name = args.bytes(nameWord);
    }
    if (protocol > 0) {
      client.protocol = (int) protocol;
    }
    introduce(context, reply.inProtocol(client.protocol));
  }

  private void introduce(ExecutionContext context, ReplyWriter reply) {
    ClientState client = context.client();
    ServerIdentity identity = client.identity.get();
    String zone = status.self().zone();
    reply.map(client.onSentinelPort ? 6 : zone.isEmpty() ? 7 : 8);
    reply.bulk("server");
    reply.bulk(identity.server());
    reply.bulk("version");
    reply.bulk(identity.version());
    reply.bulk("proto");
    reply.integer(client.protocol);
    reply.bulk("id");
    reply.integer(client.id);
    reply.bulk("mode");
    if (client.onSentinelPort) {
      reply.bulk("sentinel");
    } else {
      reply.bulk(clusterEnabled && !client.viaEndpoint ? "cluster" : "standalone");
      reply.bulk("role");
      reply.bulk(status.isPrimary() ? "master" : "replica");
    }
    reply.bulk("modules");
    ModuleListing.write(
        client.onSentinelPort ? List.of() : ModuleListing.available(users.rules().table(), context),
        context,
        reply);
    if (!zone.isEmpty() && !client.onSentinelPort) {
      reply.bulk("availability_zone");
      reply.bulk(zone);
    }
  }

  /** {@code SELECT index}; reply: OK; no effects; O(1). */
  private void select(ExecutionContext context, Args args, ReplyWriter reply) {
    long database = args.longInRange(1, Integer.MIN_VALUE, Integer.MAX_VALUE, NOT_AN_INT);
    boolean hasOwnSlot = clusterEnabled && database != 0;
    if (hasOwnSlot && !context.client().mayUseClusterDatabases()) {
      throw CommandError.err("SELECT is not allowed in cluster mode");
    }
    if (database < 0 || database >= context.keyspaces().count()) {
      throw CommandError.err("DB index is out of range");
    }
    if (hasOwnSlot) {
      ClusterDatabases.requireAvailable(context);
    }
    context.client().database = (int) database;
    reply.ok();
  }

  /** {@code RESET}; reply: RESET, in RESP2; no effects; O(watched keys + queued commands). */
  private void reset(ExecutionContext context, Args args, ReplyWriter reply) {
    ClientState client = context.client();
    context.transactions().end(client);
    silence.accept(client);
    client.database = 0;
    client.protocol = 2;
    client.name = Bytes.EMPTY;
    // CLIENT REPLY SKIP before it silences RESET itself.
    if (client.replyMode != ReplyMode.SKIPPING) {
      client.replyMode = ReplyMode.ON;
    }
    client.readOnlyAllowed = false;
    client.linearizable = false;
    client.durability = Durability.DEFAULT;
    client.asking = false;
    client.noTouch = false;
    client.noEvict = false;
    context.keyspaces().expiryHolds().end(client.id);
    users.greet(client);
    reply.simple(RESET);
  }

  /** {@code QUIT}; reply: OK, after which the connection closes; no effects; O(1). */
  private static void quit(ExecutionContext context, Args args, ReplyWriter reply) {
    context.client().closeAfterReply = true;
    reply.ok();
  }

  /** {@code READONLY} and {@code READWRITE}; reply: OK; no effects; O(1). */
  private void readOnly(ExecutionContext context, ReplyWriter reply, boolean allowed) {
    if (!context.client().followsRedirects) {
      requireCluster();
    }
    context.client().readOnlyAllowed = allowed;
    reply.ok();
  }

  /** {@code ASKING}; reply: OK; no effects; O(1). */
  private void asking(ExecutionContext context, Args args, ReplyWriter reply) {
    requireCluster();
    context.client().asking = true;
    reply.ok();
  }

  private void requireCluster() {
    if (!clusterEnabled) {
      throw NO_CLUSTER;
    }
  }
}
