package io.engramdb.node.commands;

import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.Keyspace;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * CLUSTER SLOT-STATS: how many keys the slots of this node's shard hold.
 *
 * <p>That is all that Redis says, too, unless its directive {@code cluster-slot-stats-enabled} is
 * on, which does not exist here.
 */
final class SlotStats {

  private static final CommandError UNKNOWN =
      CommandError.err(
          "unknown subcommand or wrong number of arguments for 'slot-stats'. Try CLUSTER HELP.");
  static final CommandError INVALID_SLOT = CommandError.err("Invalid or out of range slot");
  private static final CommandError UNKNOWN_METRIC =
      CommandError.err("Unrecognized sort metric for ORDERBY.");
  private static final CommandError GIVEN_TWICE =
      CommandError.err("Multiple filters of the same type are disallowed.");
  private static final CommandError INVALID_LIMIT =
      CommandError.err(
          "Limit has to lie in between 1 and "
              + SlotHash.SLOT_COUNT
              + " (maximum number of slots).");

  private SlotStats() {}

  /**
   * {@code CLUSTER SLOT-STATS SLOTSRANGE first last} or {@code ORDERBY KEY-COUNT [LIMIT n]
   * [ASC|DESC]}; reply: array of slots with maps of figures. Cost: O(slots), sorted O(n log n).
   */
  static void reply(ClusterView view, ExecutionContext context, Args args, ReplyWriter reply) {
    Keyspace keys = context.keyspaces().database(0);
    if (args.is(2, "SLOTSRANGE") && args.count() == 5) {
      write(range(view.ownShard(), args), keys, reply);
    } else if (args.is(2, "ORDERBY") && args.count() >= 4) {
      write(ordered(view.ownShard(), args, keys), keys, reply);
    } else {
      throw UNKNOWN;
    }
  }

  private static List<Integer> range(ShardDescriptor shard, Args args) {
    int first = slot(args, 3);
    int last = slot(args, 4);
    if (first > last) {
      throw CommandError.err(
          "Start slot number " + first + " is greater than end slot number " + last);
    }
    return IntStream.rangeClosed(first, last).filter(shard.slots()::contains).boxed().toList();
  }

  /** The word as a slot. */
  static int slot(Args args, int word) {
    long slot = args.longAt(word, INVALID_SLOT);
    if (slot < 0 || slot >= SlotHash.SLOT_COUNT) {
      throw INVALID_SLOT;
    }
    return (int) slot;
  }

  private static List<Integer> ordered(ShardDescriptor shard, Args args, Keyspace keys) {
    if (!args.is(3, "KEY-COUNT")) {
      throw UNKNOWN_METRIC;
    }
    long limit = 0;
    boolean ascending = false;
    boolean directed = false;
    for (int i = 4; i < args.count(); i++) {
      if (args.is(i, "ASC") || args.is(i, "DESC")) {
        if (directed) {
          throw GIVEN_TWICE;
        }
        directed = true;
        ascending = args.is(i, "ASC");
      } else if (args.is(i, "LIMIT") && i + 1 < args.count()) {
        if (limit > 0) {
          throw GIVEN_TWICE;
        }
        i++;
        limit = args.longAt(i, INVALID_LIMIT);
        if (limit < 1 || limit > SlotHash.SLOT_COUNT) {
          throw INVALID_LIMIT;
        }
      } else {
        throw CommandError.SYNTAX;
      }
    }
    Comparator<Integer> byKeys = Comparator.comparingInt(keys::countInSlot);
    return IntStream.range(0, SlotHash.SLOT_COUNT)
        .filter(shard.slots()::contains)
        .boxed()
        .sorted(ascending ? byKeys : byKeys.reversed())
        .limit(limit == 0 ? SlotHash.SLOT_COUNT : limit)
        .toList();
  }

  private static void write(List<Integer> slots, Keyspace keys, ReplyWriter reply) {
    reply.array(slots.size());
    for (int slot : slots) {
      reply.array(2);
      reply.integer(slot);
      reply.map(1);
      reply.bulk("key-count");
      reply.integer(keys.countInSlot(slot));
    }
  }
}
