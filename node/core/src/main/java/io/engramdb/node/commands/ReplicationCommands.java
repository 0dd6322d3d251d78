package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.ALLOW_BUSY;
import static io.engramdb.node.command.CommandFlag.LOADING;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NO_ASYNC_LOADING;
import static io.engramdb.node.command.CommandFlag.NO_MULTI;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplicaState;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.ShardControl;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SourceStatus;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ReplicationSource;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * SYNC, PSYNC and REPLCONF: what a server of another make, or a tool, says in order to replicate
 * from this node; REPLICAOF: what lets this shard replicate from another server.
 *
 * <p>Upstream behaviour: Redis 7.2 {@code replication.c}. Differences from upstream: PSYNC always
 * begins anew.
 */
final class ReplicationCommands implements CommandFamily {

  private static final CommandError ATTACHED =
      CommandError.err("this connection is a replica already");
  private static final int MAX_PORT = 65_535;

  /** Enough to list every slot singly. */
  private static final int MAX_SLOT_FILTER_BYTES = 6 * SlotSet.COUNT;

  /** What a node of this make asks for: offsets of its source are positions of the log. */
  private static final String LOG_INDEX = "LOG-INDEX";

  /** What another shard of the cluster asks for, which takes some of the slots. */
  private static final String SLOTS = "SLOTS";

  /** A capability rather than an option, because earlier builds ignore unknown capabilities. */
  private static final Pattern FEATURE_VERSION = Pattern.compile("feature-version=([0-9]{1,9})");

  private static final CommandError NO_MASTER_LINK =
      new CommandError("NOMASTERLINK", "Can't SYNC while not connected with my master");
  private static final CommandError BAD_PORT = CommandError.err("Invalid master port");
  private static final byte[] REPLICAOF = ascii("REPLICAOF");
  private static final byte[] FLUSHALL = ascii("FLUSHALL");
  private static final byte[] FUNCTION = ascii("FUNCTION");
  private static final byte[] FLUSH = ascii("FLUSH");

  /** Words of the commands that clients send; an effect may have more. */
  private static final int REPLICAOF_WORDS = 3;

  private final ShardServices services;
  private final ShardControl control;

  ReplicationCommands(ShardServices services) {
    this.services = services;
    control = services.control();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL);
    table
        .other("sync", "1.0.0", 1, this::sync)
        .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI)
        .add(KEYLESS, Routing.of(Policy.REPLICATE), Restriction.NONE);
    table
        .other("psync", "2.8.0", -3, this::psync)
        .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI)
        .add(KEYLESS, Routing.of(Policy.REPLICATE), Restriction.NONE);
    table
        .other("replconf", "3.0.0", -1, this::configure)
        .flags(ADMIN, NOSCRIPT, LOADING, STALE, ALLOW_BUSY)
        .add(ON_ANCHOR, Restriction.NONE);
    for (String[] name : new String[][] {{"replicaof", "5.0.0"}, {"slaveof", "1.0.0"}}) {
      table
          .other(name[0], name[1], REPLICAOF_WORDS, this::replicaOf)
          .flags(ADMIN, NOSCRIPT, STALE, NO_ASYNC_LOADING)
          .logged()
          .add(ON_ANCHOR);
    }
  }

  // --- whom this shard follows

  /** REPLICAOF as it stands in a log, for where there is nobody to follow anybody. */
  static void registerEffect(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL);
    table
        .other("replicaof", "5.0.0", REPLICAOF_WORDS, (context, args, reply) -> load(context, args))
        .logged()
        .add(ON_ANCHOR);
  }

  /** The words of {@link ReplicationSource}. */
  private static void load(ExecutionContext context, Args args) {
    context
        .keyspaces()
        .source()
        .load(IntStream.range(1, args.count()).mapToObj(args::text).toList());
  }

  /**
   * {@code REPLICAOF host port}, {@code REPLICAOF NO ONE}; reply: OK; effects: whom to follow, and
   * that nothing is left of data that were being loaded; O(1), the data come beside.
   */
  private void replicaOf(ExecutionContext context, Args args, ReplyWriter reply) {
    ReplicationSource source = context.keyspaces().source();
    if (context.replaying()) {
      load(context, args);
      return;
    }
    if (services.cluster() != null) {
      throw CommandError.err("REPLICAOF not allowed in cluster mode.");
    }
    boolean isRegion = context.operations() != null || services.status().holdsIncompleteCopy();
    if (isRegion && !(args.is(1, "NO") && args.is(2, "ONE"))) {
      throw CommandError.NO_SOURCE_ALLOWED;
    }
    if (services.status().failover() != ShardStatus.Failover.NONE) {
      throw CommandError.err("REPLICAOF not allowed while failing over.");
    }
    if (args.is(1, "NO") && args.is(2, "ONE")) {
      // If the log has said nothing yet, the configuration of a later primary may name a server.
      if (source.exists() || !source.isDecided()) {
        follow(context, ReplicationSource.ofNobody());
      }
      reply.ok();
      return;
    }
    if (context.client().isReplica()) {
      throw CommandError.err("Command is not valid when client is a replica.");
    }
    long port = args.longInRange(2, 0, MAX_PORT, BAD_PORT);
    if (source.exists() && source.host().equals(args.text(1)) && source.port() == port) {
      reply.simple("OK Already connected to specified master");
      return;
    }
    follow(context, ReplicationSource.ofServer(args.text(1), port));
    reply.ok();
  }

  private static void follow(ExecutionContext context, List<String> whom) {
    Keyspaces keyspaces = context.keyspaces();
    if (keyspaces.source().isLoading()) {
      // Half of another server's data is nobody's.
      for (int i = 0; i < keyspaces.count(); i++) {
        keyspaces.database(i).clear();
      }
      keyspaces.scripts().flushLibraries();
      context.effects().record(0, FLUSHALL);
      context.effects().record(0, FUNCTION, FLUSH);
    }
    keyspaces.source().load(whom);
    context.effects().record(0, REPLICAOF, ReplicationSource.encoded(whom));
  }

  // --- who replicates from here

  /** {@code SYNC}; reply: an RDB file as a bulk string, then every change; O(all keys), beside. */
  private void sync(ExecutionContext context, Args args, ReplyWriter reply) {
    attach(context, false);
  }

  /**
   * {@code PSYNC replicationid offset}; reply: {@code FULLRESYNC} with identity and offset, then as
   * SYNC; O(all keys), beside.
   */
  private void psync(ExecutionContext context, Args args, ReplyWriter reply) {
    args.longAt(2);
    attach(context, true);
  }

  /** The reply comes when the snapshot is there. */
  private void attach(ExecutionContext context, boolean partial) {
    ClientState client = context.client();
    if (context.keyspaces().source().exists() && !isLinked(context.keyspaces().source())) {
      throw NO_MASTER_LINK;
    }
    ReplicaState replica = state(client);
    if (replica.attached) {
      throw ATTACHED;
    }
    FeatureVersion inForce = context.keyspaces().features().current();
    if (replica.takesSlots && inForce.isStored() && replica.featureVersion < inForce.number()) {
      throw CommandError.err(
          "the importing shard needs feature version %d: upgrade and start all of its members"
              .formatted(inForce.number()));
    }
    replica.partial = partial;
    String refusal = control.replicateTo(client);
    if (refusal != null) {
      throw CommandError.err(refusal);
    }
    replica.attached = true;
  }

  /** The primary alone has the link; of replicas of the shard it is enough that they have data. */
  private boolean isLinked(ReplicationSource source) {
    SourceStatus link = services.status().source();
    return link == null ? source.isReached() : link.link() == SourceStatus.Link.CONNECTED;
  }

  private static ReplicaState state(ClientState client) {
    ReplicaState replica = client.replica;
    if (replica == null) {
      replica = new ReplicaState();
      client.replica = replica;
    }
    return replica;
  }

  /** {@code REPLCONF option value …}; reply: OK, none to ACK and GETACK; O(1). */
  private void configure(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() % 2 == 0) {
      throw CommandError.SYNTAX;
    }
    ReplicaState replica = state(context.client());
    for (int i = 1; i < args.count(); i += 2) {
      if (args.is(i, "ACK")) {
        replica.acknowledgedOffset = args.longOr(i + 1, replica.acknowledgedOffset);
        replica.acknowledgedMs = context.nowMs();
        return;
      }
      if (args.is(i, "GETACK")) {
        return;
      }
      set(replica, args, i);
    }
    reply.ok();
  }

  private static SlotSet slots(Args args, int place) {
    if (args.length(place) > MAX_SLOT_FILTER_BYTES) {
      throw SlotCommands.INVALID_SLOT;
    }
    try {
      return SlotSet.parse(args.text(place));
    } catch (IllegalArgumentException e) {
      throw SlotCommands.INVALID_SLOT;
    }
  }

  private static void set(ReplicaState replica, Args args, int place) {
    if (args.is(place, "LISTENING-PORT")) {
      replica.listeningPort =
          (int) args.longInRange(place + 1, 0, MAX_PORT, CommandError.NOT_AN_INTEGER);
    } else if (args.is(place, "CAPA")) {
      replica.takesEndMark |= args.is(place + 1, "EOF");
      replica.takesLogIndex |= args.is(place + 1, LOG_INDEX);
      replica.takesSlots |= args.is(place + 1, SLOTS);
      Matcher version = FEATURE_VERSION.matcher(args.text(place + 1));
      if (version.matches()) {
        replica.featureVersion = Integer.parseInt(version.group(1));
      }
    } else if (args.is(place, "SLOT-FILTER")) {
      replica.slotFilter = slots(args, place + 1);
    } else if (args.is(place, "RDB-FILTER-ONLY")) {
      for (String word : args.text(place + 1).split(" +")) {
        if (!word.isEmpty() && !word.equalsIgnoreCase("functions")) {
          throw CommandError.err("Unsupported rdb-filter-only option: " + word);
        }
        replica.functionsOnly |= !word.isEmpty();
      }
    } else if (args.is(place, "IP-ADDRESS")) {
      String host = args.text(place + 1);
      if (!host.isEmpty() && !Endpoint.HOST.matcher(host).matches()) {
        throw CommandError.err("REPLCONF ip-address must be an IP address or a host name");
      }
      replica.announcedHost = host;
    } else if (!args.is(place, "RDB-ONLY")) {
      throw CommandError.err("Unrecognized REPLCONF option: " + args.text(place));
    }
  }
}
