package io.engramdb.node.commands;

import io.engramdb.node.cluster.EffectSlots;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.WrittenKeys;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import java.util.List;

/**
 * Where the keys of a request live: for those who route requests without being a node. One thread.
 */
public final class CommandKeys {

  /** Receives a written key, with the database in which it ends up. */
  @FunctionalInterface
  public interface WriteVisitor {
    void key(int database, byte[] name, boolean isRemoved);
  }

  private final CommandTable table;

  /** Knows the commands on data, including those of the features. */
  public CommandKeys(Features features) {
    CommandTable.Builder builder = new CommandTable.Builder();
    AllCommands.dataFamilies(new ValueLimits(), features).forEach(builder::include);
    table = builder.build();
  }

  /** The slots of a logged command in a cluster; none for what is not known. */
  public List<Integer> slotsOf(int database, byte[]... words) {
    Args args = Args.of(words);
    CommandSpec spec = table.resolve(args);
    return spec == null ? List.of() : EffectSlots.of(spec, args, database);
  }

  /** Visits the keys that a logged command writes; none for an unknown command. */
  public void visitWrittenKeys(int database, byte[][] words, WriteVisitor visitor) {
    Args args = Args.of(words);
    CommandSpec spec = table.resolve(args);
    if (spec != null && !spec.keys().isEmpty()) {
      int target = WrittenKeys.targetDatabase(spec, args, database);
      boolean removes = spec.keys().getFirst().flags().contains(KeyFlag.RM);
      WrittenKeys.visit(spec, args, place -> visitor.key(target, words[place], removes));
    }
  }

  /** The names of the known commands, in lower case. */
  public List<String> names() {
    return table.topLevel().stream().map(CommandSpec::name).toList();
  }

  /** The slot of a key of a database in a cluster. */
  public static int slotOf(int database, byte[] key) {
    return SlotHash.slotOf(database, key);
  }

  /** The slot of a key of database 0 in a cluster. */
  public static int slotOf(byte[] key) {
    return SlotHash.slotOf(key, 0, key.length);
  }
}
