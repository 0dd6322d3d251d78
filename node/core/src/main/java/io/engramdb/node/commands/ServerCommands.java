package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.ALLOW_BUSY;
import static io.engramdb.node.command.CommandFlag.ALWAYS_SYNC;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.CommandFlag.INFORMS;
import static io.engramdb.node.command.CommandFlag.LOADING;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NO_ASYNC_LOADING;
import static io.engramdb.node.command.CommandFlag.NO_MULTI;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.ReplyMerge.MINIMUM;
import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.AclCategory;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.AttachedReplica;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.PeerPosition;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SourceStatus;
import io.engramdb.node.engine.ReplicationSource;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server as a whole: INFO, TIME, ROLE, WAIT, WAITAOF, FAILOVER, SHUTDOWN, MODULE. Upstream
 * behaviour: Redis 7.2 {@code server.c}, {@code replication.c}, {@code db.c}.
 *
 * <p>Differences: offsets are log indexes; WAIT and WAITAOF count voters, log-only ones too, that
 * have the client's last write on disk, and for WAIT a data replica must also have applied it;
 * FAILOVER works in cluster mode too; SHUTDOWN hands the role of primary over first.
 */
public final class ServerCommands implements CommandFamily {

  private static final CommandError NO_SHUTDOWN = CommandError.err("No shutdown in progress.");
  private static final CommandError SHUTDOWN_FAILED =
      CommandError.err("Errors trying to SHUTDOWN. Check logs.");
  private static final CommandError UNSAFE_SHUTDOWN =
      CommandError.err("Errors trying to SHUTDOWN. It is not safe: no replica would take over.");

  /** Modules are libraries for the process of redis-server. */
  private static final CommandError NO_MODULES =
      CommandError.err("MODULE command not allowed. This server can't load modules.");

  private static final List<String> MODULE_HELP = List.of("LIST", "    The built-in modules.");

  private final ShardServices services;

  /** What TIME answered last. */
  private long lastTimeMicros;

  private long lastTimeMs;

  // The client and its request for which TIME last read the clock.
  private long timeClientId = -1;
  private long timeRequest;

  public ServerCommands(ShardServices services) {
    this.services = services;
  }

  @Override
  public void register(CommandTable.Builder table) {
    WaitCommands wait = new WaitCommands(services.status(), services.control());
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL);
    table
        .other("info", "1.0.0", -1, this::info)
        .flags(LOADING, STALE, INFORMS)
        .categories(AclCategory.DANGEROUS)
        .add(KEYLESS, Routing.of(Policy.INFO));
    table
        .other("time", "2.6.0", 1, this::time)
        .flags(LOADING, STALE, FAST, INFORMS)
        .add(KEYLESS, Routing.ANY_NODE);
    table
        .other("role", "2.8.12", 1, this::role)
        .flags(NOSCRIPT, LOADING, STALE, FAST, INFORMS)
        .categories(AclCategory.ADMIN, AclCategory.DANGEROUS)
        .add(ON_ANCHOR);
    table
        .other("failover", "6.2.0", -1, this::failover)
        .flags(ADMIN, NOSCRIPT, STALE)
        .add(ON_ANCHOR, Restriction.NONE);
    table
        .other("shutdown", "1.0.0", -1, this::shutdown)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE, NO_MULTI, ALLOW_BUSY)
        .add(ON_ANCHOR);
    table.within(table.container("module", "4.0.0", -2).add(ON_ANCHOR));
    table
        .other("list", "4.0.0", 2, this::moduleList)
        .flags(ADMIN, NOSCRIPT)
        .add(ON_ANCHOR, Restriction.NONE);
    for (String change : List.of("load", "loadex", "unload")) {
      table
          .other(
              change,
              change.equals("loadex") ? "7.0.0" : "4.0.0",
              change.equals("unload") ? 3 : -3,
              (context, args, reply) -> {
                throw NO_MODULES;
              })
          .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING)
          .add(ON_ANCHOR);
    }
    table
        .other(
            "help",
            "5.0.0",
            2,
            (context, args, reply) -> HelpReply.write(reply, "MODULE", MODULE_HELP))
        .flags(LOADING, STALE)
        .add(ON_ANCHOR);
    // Upstream documents both as generic but gives them the category of connections.
    table.group(CommandGroup.CONNECTION, FeatureVersion.INITIAL);
    table
        .other("wait", "3.0.0", 3, wait::waitCopies)
        .flags(ALWAYS_SYNC, INFORMS)
        .add(KEYLESS, Routing.of(Policy.WAIT, MINIMUM));
    table
        .other("waitaof", "7.2.0", 4, wait::waitDisk)
        .flags(NOSCRIPT, ALWAYS_SYNC, INFORMS)
        .add(KEYLESS, Routing.of(Policy.WAIT, MINIMUM));
  }

  /** Where this node stands in the log, as clients compare nodes: higher is newer. */
  static long offset(ShardStatus status) {
    return status.isPrimary() ? status.lastIndex() : status.appliedIndex();
  }

  /**
   * {@code INFO [section …]}
   *
   * <p>Reply: text of {@code name:value} lines. Cost: O(commands).
   */
  private void info(ExecutionContext context, Args args, ReplyWriter reply) {
    Set<String> wanted = new TreeSet<>();
    for (int i = 1; i < args.count(); i++) {
      wanted.add(args.text(i).toLowerCase(Locale.ROOT));
    }
    String text = new ServerReport(services, context).text(wanted);
    reply.verbatim("txt", text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * {@code TIME}; reply: array of seconds and microseconds of shard time.
   *
   * <p>No two requests get the same: scripts make unique members of it. Within a script it stands
   * still, as in Redis.
   */
  private void time(ExecutionContext context, Args args, ReplyWriter reply) {
    long micros = context.nowMs() * 1000 + services.control().turnNanos() / 1000;
    var client = context.client();
    if (!context.inScript() || client.id != timeClientId || client.commandCount != timeRequest) {
      if (lastTimeMs > context.nowMs()) {
        // The shard's clock was set back.
        lastTimeMicros = 0;
      }
      lastTimeMs = context.nowMs();
      lastTimeMicros = Math.max(micros, lastTimeMicros + 1);
      timeClientId = client.id;
      timeRequest = client.commandCount;
    }
    reply.array(2);
    reply.bulk(lastTimeMicros / 1_000_000);
    reply.bulk(lastTimeMicros % 1_000_000);
  }

  /**
   * {@code ROLE}
   *
   * <p>Reply: {@code master}, offset, replicas (host, port, offset); or {@code slave}, host and
   * port of the primary, state of the link, offset.
   */
  private void role(ExecutionContext context, Args args, ReplyWriter reply) {
    ShardStatus status = services.status();
    ReplicationSource source = context.keyspaces().source();
    if (status.isPrimary() && source.exists()) {
      SourceStatus link = status.source();
      reply.array(5);
      reply.bulk("slave");
      reply.bulk(source.host());
      reply.integer(source.port());
      reply.bulk((link == null ? SourceStatus.Link.CONNECT : link.link()).wireName());
      reply.integer(link == null ? -1 : link.appliedOffset());
      return;
    }
    if (status.isPrimary()) {
      List<PeerPosition> replicas = dataReplicas(status);
      reply.array(3);
      reply.bulk("master");
      reply.integer(offset(status));
      List<AttachedReplica> attached = status.attachedReplicas();
      reply.array(replicas.size() + attached.size());
      for (PeerPosition replica : replicas) {
        Endpoint address = status.announcedAsReplica(replica.member());
        role(reply, address.host(), address.port(), replica.matchIndex());
      }
      for (AttachedReplica replica : attached) {
        role(reply, replica.host(), replica.port(), replica.sentIndex());
      }
      return;
    }
    ShardMember primary = status.primary();
    reply.array(5);
    reply.bulk("slave");
    reply.bulk(primary == null ? "" : status.announced(primary).host());
    reply.integer(primary == null ? 0 : status.announced(primary).port());
    reply.bulk(linkState(status));
    reply.integer(offset(status));
  }

  private static void role(ReplyWriter reply, String host, int port, long offset) {
    reply.array(3);
    reply.bulk(host);
    reply.bulk(port);
    reply.bulk(offset);
  }

  private static String linkState(ShardStatus status) {
    if (status.primary() == null) {
      return "connect";
    }
    return status.loading() ? "sync" : "connected";
  }

  /** The other data nodes that answer. */
  static List<PeerPosition> dataReplicas(ShardStatus status) {
    return status.peers().stream()
        .filter(peer -> peer.member().holdsData() && peer.online())
        .toList();
  }

  // --- FAILOVER

  /** What FAILOVER was asked for. */
  private static final class FailoverRequest {
    private @Nullable String host;
    private long port;
    private long timeoutMs;
    private boolean force;
    private boolean abort;

    static FailoverRequest parse(Args args) {
      FailoverRequest request = new FailoverRequest();
      for (int i = 1; i < args.count(); i++) {
        if (args.is(i, "TIMEOUT") && i + 1 < args.count() && request.timeoutMs == 0) {
          request.timeoutMs = args.longAt(++i);
          if (request.timeoutMs <= 0) {
            throw CommandError.err("FAILOVER timeout must be greater than 0");
          }
        } else if (args.is(i, "ABORT") && args.count() == 2) {
          request.abort = true;
        } else if (args.is(i, "TO") && i + 2 < args.count() && request.host == null) {
          request.host = args.text(i + 1);
          request.port = args.longAt(i + 2);
          i += 2;
        } else if (args.is(i, "FORCE") && !request.force) {
          request.force = true;
        } else {
          throw CommandError.SYNTAX;
        }
      }
      return request;
    }
  }

  /**
   * {@code FAILOVER [TO host port [FORCE]] [ABORT] [TIMEOUT ms]}
   *
   * <p>Reply: OK as soon as the hand-over has begun; INFO shows its progress.
   */
  private void failover(ExecutionContext context, Args args, ReplyWriter reply) {
    FailoverRequest request = FailoverRequest.parse(args);
    ShardControl control = services.control();
    if (request.abort) {
      if (!control.abortFailover()) {
        throw CommandError.err("No failover in progress.");
      }
      reply.ok();
      return;
    }
    ShardStatus status = services.status();
    if (status.failover() != ShardStatus.Failover.NONE) {
      throw CommandError.err("FAILOVER already in progress.");
    }
    if (!status.isPrimary()) {
      throw CommandError.err("FAILOVER is not valid when server is a replica.");
    }
    if (dataReplicas(status).isEmpty()) {
      throw CommandError.err("FAILOVER requires connected replicas.");
    }
    if (request.force && (request.timeoutMs == 0 || request.host == null)) {
      throw CommandError.err(
          "FAILOVER with force option requires both a timeout and target HOST and IP.");
    }
    control.startFailover(target(status, request), request.timeoutMs, request.force);
    reply.ok();
  }

  private static @Nullable ShardMember target(ShardStatus status, FailoverRequest request) {
    if (request.host == null) {
      return null;
    }
    for (PeerPosition peer : status.peers()) {
      ShardMember member = peer.member();
      boolean named =
          Stream.of(member.endpoint(), status.announced(member), status.announcedAsReplica(member))
              .anyMatch(each -> each.host().equals(request.host) && each.port() == request.port);
      if (member.holdsData() && named) {
        if (!peer.online()) {
          throw CommandError.err("FAILOVER target replica is not online.");
        }
        return member;
      }
    }
    throw CommandError.err("FAILOVER target HOST and PORT is not a replica.");
  }

  // --- SHUTDOWN

  /**
   * {@code SHUTDOWN [NOSAVE | SAVE] [NOW] [FORCE] [SAFE] [FAILOVER] [ABORT]}
   *
   * <p>Reply: none if the process stops, an error if it does not; ABORT: OK. SAVE makes a snapshot
   * first, and if that fails the process goes on, unless FORCE. Nothing is lost without one. SAFE
   * goes on unless a replica takes over. FAILOVER is the default, so it only overrides NOW.
   */
  private void shutdown(ExecutionContext context, Args args, ReplyWriter reply) {
    boolean save = false;
    boolean noSave = false;
    boolean now = false;
    boolean force = false;
    boolean abort = false;
    boolean safe = false;
    boolean failover = false;
    for (int i = 1; i < args.count(); i++) {
      if (args.is(i, "NOSAVE")) {
        noSave = true;
      } else if (args.is(i, "SAVE")) {
        save = true;
      } else if (args.is(i, "NOW")) {
        now = true;
      } else if (args.is(i, "FORCE")) {
        force = true;
      } else if (args.is(i, "ABORT")) {
        abort = true;
      } else if (args.is(i, "SAFE")) {
        safe = true;
      } else if (args.is(i, "FAILOVER")) {
        failover = true;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    if ((abort && args.count() > 2) || (save && noSave)) {
      throw CommandError.SYNTAX;
    }
    if (abort) {
      if (!services.control().abortShutdown()) {
        throw NO_SHUTDOWN;
      }
      reply.ok();
      return;
    }
    now &= !failover;
    boolean needsSuccessor = safe && !force && isNeededPrimary(context);
    if (needsSuccessor && (now || !hasSuccessor())) {
      throw UNSAFE_SHUTDOWN;
    }
    services
        .control()
        .startShutdown(new ShardControl.ShutdownMode(save, now, force, needsSuccessor));
    if (context.mayDefer()) {
      context.defer(new ShutdownReply(services.control()));
    } else {
      reply.error(SHUTDOWN_FAILED);
    }
  }

  /** As in Valkey, SAFE lets a primary without slots stop, and a single standalone server. */
  private boolean isNeededPrimary(ExecutionContext context) {
    ShardStatus status = services.status();
    return status.isPrimary()
        && (services.cluster() == null
            ? !status.peers().isEmpty()
            : !context.keyspaces().ownedSlots().isEmpty());
  }

  /** Whether a replica answers, and the other voters that answer are a quorum. */
  private boolean hasSuccessor() {
    ShardStatus status = services.status();
    List<PeerPosition> voters =
        status.peers().stream().filter(peer -> peer.member().votes()).toList();
    long online = voters.stream().filter(PeerPosition::online).count();
    return !dataReplicas(status).isEmpty() && 2 * online > voters.size() + 1;
  }

  /** Answers only if the shutdown was taken back; otherwise the connection simply ends. */
  private record ShutdownReply(ShardControl control) implements DeferredReply.Untimed {

    @Override
    public boolean tryComplete(ReplyWriter reply, boolean expired) {
      if (control.shuttingDown()) {
        return false;
      }
      reply.error(SHUTDOWN_FAILED);
      return true;
    }
  }

  /** {@code MODULE LIST}; reply: array of maps. */
  private void moduleList(ExecutionContext context, Args args, ReplyWriter reply) {
    ModuleListing.write(ModuleListing.available(services.table().get(), context), context, reply);
  }
}
