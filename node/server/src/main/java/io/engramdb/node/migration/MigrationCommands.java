package io.engramdb.node.migration;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NO_ASYNC_LOADING;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.MoveId;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.commands.ClusterCommands;
import io.engramdb.node.commands.SlotCommands;
import io.engramdb.node.extension.Peers;
import io.engramdb.node.peer.CallType;
import io.engramdb.node.peer.v1.ImportReply;
import io.engramdb.node.peer.v1.ImportRequest;
import io.engramdb.node.resharding.SlotMover;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** CLUSTER MIGRATESLOTS, GETSLOTMIGRATIONS and CANCELSLOTMIGRATIONS, as in Valkey 9.1. */
public final class MigrationCommands implements CommandFamily {
  private static final String SINCE = "9.0.0";
  private static final CallType<ImportRequest, ImportReply> IMPORT =
      new CallType<>("slots.import", ImportRequest.parser(), ImportReply.parser());

  private record Order(SlotSet slots, String node, String shard) {}

  private final ShardScheduler scheduler;
  private final ShardStatus status;
  private final Peers peers;
  private final Imports imports;
  private final Exports exports;

  /** Also answers the requests of other shards from now on. */
  public MigrationCommands(
      Shard shard, ShardScheduler scheduler, ShardStatus status, Peers peers, SlotMover mover) {
    this.scheduler = scheduler;
    this.status = status;
    this.peers = peers;
    imports = new Imports(mover, status);
    exports = new Exports(shard, scheduler, peers.serve(IMPORT, this::answer));
  }

  /** In a task of its own, because it may log a record. */
  private CompletableFuture<ImportReply> answer(ImportRequest request) {
    requireClusterMode();
    CompletableFuture<ImportReply> reply = new CompletableFuture<>();
    scheduler.execute(() -> reply.complete(imports.answer(request, view())));
    return reply;
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.CLUSTER, FeatureVersion.CLOCK_STEPS).within("cluster");
    table
        .other("migrateslots", SINCE, -4, this::migrate)
        .flags(ADMIN, NOSCRIPT, STALE, NO_ASYNC_LOADING)
        .add(ON_ANCHOR);
    table
        .other("cancelslotmigrations", SINCE, 2, this::cancel)
        .flags(ADMIN, NOSCRIPT, STALE, NO_ASYNC_LOADING)
        .add(ON_ANCHOR);
    table
        .other("getslotmigrations", SINCE, 2, this::list)
        .flags(ADMIN, STALE, NO_ASYNC_LOADING)
        .add(ON_ANCHOR, Restriction.NONE);
    table.topLevel();
  }

  private void requireClusterMode() {
    if (!peers.isClusterEnabled()) {
      throw ClusterCommands.DISABLED;
    }
  }

  private ClusterView view() {
    requireClusterMode();
    return Objects.requireNonNull(peers.view());
  }

  /**
   * {@code CLUSTER MIGRATESLOTS SLOTSRANGE first last ... NODE id ...}; OK once they are queued.
   */
  private void migrate(ExecutionContext context, Args args, ReplyWriter reply) {
    ClusterView view = view();
    if (!status.isPrimary()) {
      throw CommandError.err("Slot migration can only be used on primary nodes.");
    }
    long nowMs = scheduler.wallMs();
    for (Order order : orders(args, view)) {
      exports.add(
          order.shard,
          new Migration(
              MoveId.create(0),
              order.slots,
              view.self().id(),
              order.node,
              nowMs,
              nowMs,
              Migration.State.CONNECTING,
              ""));
    }
    reply.ok();
  }

  private List<Order> orders(Args args, ClusterView view) {
    List<Order> orders = new ArrayList<>();
    SlotSet claimed = exports.slots();
    int word = 2;
    while (word < args.count()) {
      if (!args.is(word++, "SLOTSRANGE")) {
        throw CommandError.SYNTAX;
      }
      SlotSet slots = SlotSet.NONE;
      for (; word + 1 < args.count() && !args.is(word, "NODE"); word += 2) {
        SlotSet range = SlotCommands.range(args, word);
        requireFree(range, claimed, view);
        claimed = claimed.plus(range);
        slots = slots.plus(range);
      }
      if (slots.isEmpty() || word + 1 >= args.count()) {
        throw CommandError.SYNTAX;
      }
      String node = args.briefToZero(word + 1);
      orders.add(new Order(slots, node, shardOf(node, view)));
      word += 2;
    }
    return orders;
  }

  private static void requireFree(SlotSet range, SlotSet claimed, ClusterView view) {
    if (!range.minus(view.ownShard().slots()).isEmpty()) {
      throw CommandError.err("Slots are not served by this node.");
    }
    if (!range.common(claimed).isEmpty()) {
      throw CommandError.err("Slot range " + range + " overlaps with slots that are migrating.");
    }
  }

  private static String shardOf(String nodeId, ClusterView view) {
    ClusterNode node = view.find(nodeId);
    if (node == null) {
      throw CommandError.err("Invalid node name: " + nodeId);
    }
    if (nodeId.equals(view.self().id())) {
      throw CommandError.err("Target node can not be this node.");
    }
    return view.shards().stream()
        .filter(shard -> shard.isPrimary(node))
        .map(ShardDescriptor::id)
        .findAny()
        .orElseThrow(() -> CommandError.err("Target node is not a primary."));
  }

  private void cancel(ExecutionContext context, Args args, ReplyWriter reply) {
    requireClusterMode();
    if (!exports.cancelAll()) {
      throw CommandError.err("No migrations ongoing");
    }
    reply.ok();
  }

  private void list(ExecutionContext context, Args args, ReplyWriter reply) {
    List<Migration> imported = imports.list(view());
    List<Migration> exported = exports.list();
    reply.array(exported.size() + imported.size());
    exported.forEach(migration -> write("EXPORT", migration, reply));
    imported.forEach(migration -> write("IMPORT", migration, reply));
  }

  private static void write(String operation, Migration migration, ReplyWriter reply) {
    reply.map(12);
    field(reply, "name", migration.name());
    field(reply, "operation", operation);
    field(
        reply,
        "slot_ranges",
        migration.slots().ranges().stream()
            .map(range -> range.first() + "-" + range.last())
            .collect(Collectors.joining(" ")));
    field(reply, "target_node", migration.target());
    field(reply, "source_node", migration.source());
    field(reply, "create_time", migration.createdMs() / 1000);
    field(reply, "last_update_time", migration.updatedMs() / 1000);
    field(reply, "last_ack_time", migration.updatedMs() / 1000);
    field(reply, "state", migration.state().name().toLowerCase(Locale.ROOT));
    field(reply, "message", migration.message());
    field(reply, "cow_size", 0);
    field(reply, "remaining_repl_size", 0);
  }

  private static void field(ReplyWriter reply, String name, String value) {
    reply.bulk(name);
    reply.bulk(value);
  }

  private static void field(ReplyWriter reply, String name, long value) {
    reply.bulk(name);
    reply.integer(value);
  }
}
