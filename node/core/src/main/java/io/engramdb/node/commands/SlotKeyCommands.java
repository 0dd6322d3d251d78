package io.engramdb.node.commands;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.CHANGES_ALL_KEYS;
import static io.engramdb.node.command.CommandFlag.LISTS_KEYS;
import static io.engramdb.node.command.CommandFlag.NEEDS_TOPOLOGY;
import static io.engramdb.node.command.CommandFlag.NO_ASYNC_LOADING;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.AclCategory;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ColdReads;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.Replication;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Valkey's commands on keys by their slots: CLUSTERSCAN and CLUSTER FLUSHSLOT. */
@NullMarked
final class SlotKeyCommands implements CommandFamily {

  /** A deleted key is held in the list of keys, in its effect, and for its keyspace event. */
  private static final int KEY_COPIES = 3;

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.CLUSTER, FeatureVersion.INITIAL);
    List<KeySpec> cursor = List.of(KeySpec.key(1).with(KeyFlag.NOT_KEY));
    table
        .read("clusterscan", "9.1.0", -2, cursor, ClusterScan::execute)
        .flags(LISTS_KEYS, NEEDS_TOPOLOGY)
        .categories(AclCategory.KEYSPACE)
        .add(Traits.READS, MemoryCost.PARSED, ColdReads.NONE);
    table
        .within("cluster")
        .write("flushslot", "9.0.0", -3, List.of(), Replication.EFFECTS, SlotKeyCommands::flushSlot)
        .flags(ADMIN, NO_ASYNC_LOADING, LISTS_KEYS, CHANGES_ALL_KEYS)
        .categories(AclCategory.KEYSPACE)
        .add(Traits.ON_ANCHOR, KeyEvents.REMOVAL, Restriction.NONE);
    table.topLevel();
  }

  /**
   * {@code CLUSTER FLUSHSLOT slot [ASYNC|SYNC]}; reply: OK; effects: DEL of each key, which every
   * reader of the log understands; O(keys of the shard) unless the slot is empty.
   */
  private static void flushSlot(ExecutionContext cx, Args args, ReplyWriter reply) {
    if (!cx.keyspaces().hasSlots()) {
      throw ClusterCommands.DISABLED;
    }
    if (args.count() > 4) {
      throw HelpReply.unknownOrArity(args);
    }
    int slot = SlotCommands.slot(args, 2);
    if (args.count() == 4 && !args.is(3, "ASYNC") && !args.is(3, "SYNC")) {
      throw CommandError.SYNTAX;
    }

    Keyspace keys = cx.db();
    Allocations.items(cx.memory(), (long) (KEY_COPIES - 1) * keys.countInSlot(slot));
    List<byte[]> doomed =
        keys.keysInSlot(
            slot,
            Integer.MAX_VALUE,
            length -> Allocations.element(cx.memory(), (long) KEY_COPIES * length));
    for (byte[] key : doomed) {
      Entry entry = keys.find(key);
      if (entry != null) {
        cx.effects().record(keys.index(), EffectWords.DEL, key);
        keys.remove(entry);
        cx.keyspaces().writes().add(1);
      }
    }
    reply.ok();
  }
}
