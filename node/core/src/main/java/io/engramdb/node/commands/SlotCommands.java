package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.NO_MULTI;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.cluster.SlotImportCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.Crossing;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.SlotMoves;
import io.engramdb.node.command.StateCommands;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.engine.StateChange;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * CLUSTER MIGRATION: brings slots to this shard while clients go on. Upstream behaviour: Redis 8.4
 * {@code cluster_asm.c}.
 *
 * <p>RELEASE, RECLAIM and TAKEN are ours: what the shard that takes slots says to the one that has
 * them. See {@code io.engramdb.node.resharding}.
 */
public final class SlotCommands {

  static final CommandError INVALID_SLOT = CommandError.err("Invalid or out of range slot");

  private static final CommandError NOT_OWNER =
      CommandError.err("this shard does not have these slots");
  private static final CommandError ARITY = CommandError.arity("cluster|migration");

  /** Place of the first argument behind IMPORT, STATUS and so on. */
  private static final int FIRST = 3;

  private static final int COLUMNS = 12;

  private final ShardServices services;

  SlotCommands(ShardServices services) {
    this.services = services;
  }

  /** The row, within the container CLUSTER. */
  void register(CommandTable.Builder table) {
    table
        .other("migration", "8.4.0", -4, this::migrate)
        .flags(ADMIN, NOSCRIPT, NO_MULTI)
        .logged()
        .add(
            ON_ANCHOR,
            Restriction.managerOnlyExcept(2, "STATUS"),
            Crossing.withUnnamedKeysIf(args -> args.is(2, "RELEASE")));
  }

  private void migrate(ExecutionContext context, Args args, ReplyWriter reply) {
    Supplier<ClusterView> views = services.cluster();
    if (views == null) {
      throw ClusterCommands.DISABLED;
    }
    switch (args.text(2).toUpperCase(Locale.ROOT)) {
      case "IMPORT" -> begin(views.get(), context, args, reply);
      case "STATUS" -> status(views.get(), args, reply);
      case "CANCEL" -> reply.integer(moves().cancel(id(args)));
      case "RELEASE" -> release(views.get(), context, args, reply);
      case "RECLAIM", "TAKEN" -> settle(views.get(), context, args, reply);
      default -> throw ARITY;
    }
  }

  private SlotMoves moves() {
    return services.control().slotMoves();
  }

  /** {@code ID id} or {@code ALL}, for which it is null. */
  private static @Nullable String id(Args args) {
    if (args.is(FIRST, "ALL") && args.count() == FIRST + 1) {
      return null;
    }
    if (args.is(FIRST, "ID") && args.count() == FIRST + 2) {
      return args.text(FIRST + 1);
    }
    throw ARITY;
  }

  /**
   * {@code CLUSTER MIGRATION IMPORT first last [first last …]}; reply: id of the task; effects: the
   * slots arrive. Cost: O(keys of the source), beside.
   */
  private void begin(ClusterView view, ExecutionContext context, Args args, ReplyWriter reply) {
    Move move =
        SlotImportCheck.newMove(
            ranges(args),
            view,
            context.keyspaces().slots(),
            services.status().appliedIndex(),
            context.catalog(),
            (message, _) -> CommandError.err(message));
    decide(context, view.ownShard().slots(), null, move);
    moves().begin(move);
    reply.bulk(move.id());
  }

  private static SlotSet ranges(Args args) {
    if ((args.count() - FIRST) % 2 != 0) {
      throw ARITY;
    }
    SlotSet all = SlotSet.NONE;
    for (int i = FIRST; i < args.count(); i += 2) {
      all = all.plus(range(args, i));
    }
    return all;
  }

  /** Parses two arguments as the first and the last slot of a range. */
  public static SlotSet range(Args args, int word) {
    int first = slot(args, word);
    int last = slot(args, word + 1);
    if (first > last) {
      throw CommandError.err(
          "start slot number " + first + " is greater than end slot number " + last);
    }
    return SlotSet.of(first, last);
  }

  private static void decide(
      ExecutionContext context, SlotSet owned, @Nullable Move leaving, @Nullable Move arriving) {
    ShardSlots slots = context.keyspaces().slots();
    boolean taken = slots.isTaken() && arriving != null;
    List<String> words = ShardSlots.words(owned, leaving, arriving, taken);
    slots.load(words);
    context.effects().record(0, ShardSlots.COMMAND, ShardSlots.encoded(words));
  }

  /** {@code CLUSTER MIGRATION STATUS ALL | ID id}; reply: array of maps. */
  private void status(ClusterView view, Args args, ReplyWriter reply) {
    String id = id(args);
    List<SlotMoves.Task> tasks =
        moves().tasks().stream().filter(task -> id == null || task.id().equals(id)).toList();
    reply.array(tasks.size());
    for (SlotMoves.Task task : tasks) {
      reply.map(COLUMNS);
      field(reply, "id", task.id());
      field(reply, "slots", task.slots().toString());
      field(reply, "source", primaryOf(view, task.source()));
      field(reply, "dest", view.self().id());
      field(reply, "operation", "import");
      field(reply, "state", task.state());
      field(reply, "last_error", task.lastError());
      number(reply, "retries", 0);
      number(reply, "create_time", task.createdMs());
      number(reply, "start_time", task.startedMs());
      number(reply, "end_time", task.endedMs());
      number(reply, "write_pause_ms", task.pausedMs());
    }
  }

  /** The node id of a shard's primary, or the shard's id if none is known. */
  public static String primaryOf(ClusterView view, String shard) {
    for (ShardDescriptor each : view.shards()) {
      if (each.id().equals(shard) && each.primary() != null) {
        return each.primary().id();
      }
    }
    return shard;
  }

  private static void field(ReplyWriter reply, String name, String value) {
    reply.bulk(name);
    reply.bulk(value);
  }

  private static void number(ReplyWriter reply, String name, long value) {
    reply.bulk(name);
    reply.integer(value);
  }

  /**
   * {@code CLUSTER MIGRATION RELEASE slots shard id}: from here on nobody is answered about their
   * keys until that shard has taken them, or gives them back. Reply: OK or {@link
   * SlotMoves#JOINED}, once that is committed.
   */
  private void release(ClusterView view, ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() != FIRST + 3) {
      throw ARITY;
    }
    SlotSet slots;
    try {
      slots = SlotSet.parse(args.text(FIRST));
    } catch (IllegalArgumentException e) {
      throw INVALID_SLOT;
    }
    ShardSlots present = context.keyspaces().slots();
    SlotSet owned = view.ownShard().slots();
    if (present.leaving() != null || present.arriving() != null) {
      throw CommandError.err(SlotImportCheck.BUSY);
    }
    if (!slots.minus(owned).isEmpty()) {
      throw NOT_OWNER;
    }
    Move leaving = new Move(slots, args.text(FIRST + 1), args.text(FIRST + 2));
    KeyedState.allOf(context.keyspaces())
        .forEach(state -> state.beforeRelease(slots, context.nowMs(), context.effects()));
    decide(context, owned.minus(slots), leaving, null);
    moves().changed();
    reply.simple(moves().hasJoinedSlots() ? SlotMoves.JOINED : "OK");
  }

  /**
   * {@code CLUSTER MIGRATION RECLAIM id}: the other shard has not taken what leaves by this move,
   * and will not; {@code CLUSTER MIGRATION TAKEN id [index]}: it has, by that index of its log.
   * Reply: OK once it is certain here. If no such move is under way nothing changes.
   */
  private void settle(ClusterView view, ExecutionContext context, Args args, ReplyWriter reply) {
    boolean hasIndex = args.count() == FIRST + 2 && args.is(2, "TAKEN");
    if (args.count() != FIRST + 1 && !hasIndex) {
      throw ARITY;
    }
    long index = hasIndex ? args.longAt(FIRST + 1) : -1;
    ShardSlots present = context.keyspaces().slots();
    Move leaving = present.leaving();
    SlotSet owned = view.ownShard().slots();
    if (leaving != null && leaving.id().equals(args.text(FIRST))) {
      StateChange dependency = index < 0 ? null : moves().dependencyOn(leaving.shard(), index);
      if (dependency != null) {
        context.keyspaces().states().changing(dependency.state());
        dependency.apply().run();
        StateCommands.record(dependency, context.effects());
      }
      owned = args.is(2, "RECLAIM") ? owned.plus(leaving.slots()) : owned;
      leaving = null;
    }
    // Also if nothing changes: the reply waits for the record, and so for all before it.
    decide(context, owned, leaving, present.arriving());
    moves().changed();
    reply.ok();
  }

  /** Parses an argument as the number of a slot. */
  public static int slot(Args args, int word) {
    long slot = args.longAt(word, INVALID_SLOT);
    if (slot < 0 || slot >= SlotSet.COUNT) {
      throw INVALID_SLOT;
    }
    return (int) slot;
  }
}
