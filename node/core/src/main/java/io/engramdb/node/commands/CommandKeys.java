package io.engramdb.node.commands;

import io.engramdb.node.cluster.EffectSlots;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.WrittenKeys;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * Where the keys of a request live: for those who route requests without being a node. One thread.
 */
public final class CommandKeys {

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

  /** Visits each key that a logged command writes, with the database in which it ends up. */
  public void visitWrittenKeys(int database, byte[][] words, ObjIntConsumer<byte[]> visitor) {
    Args args = Args.of(words);
    CommandSpec spec = table.resolve(args);
    if (spec != null) {
      int target = WrittenKeys.targetDatabase(spec, args, database);
      WrittenKeys.visit(spec, args, place -> visitor.accept(words[place], target));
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
