package io.engramdb.node.array;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.EventClass.ARRAY;
import static io.engramdb.node.command.KeyEvents.events;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.DELETE;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.command.Traits.CHANGES;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.command.Traits.STORES;

import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.RegionRule.Update;
import java.util.List;

/** The rows of the {@code AR*} commands. Upstream behaviour: Redis 8.8. */
final class ArrayCommands implements CommandFamily {
  private static final String SINCE = "8.8.0";

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.ARRAY, ArrayValue.TYPE.requiredVersion());
    List<KeySpec> read = List.of(KeySpec.key(1).with(RO, ACCESS));
    table.read("arget", SINCE, 3, read, Reads::get).flags(FAST).add(READS);
    table.read("armget", SINCE, -3, read, Reads::mGet).flags(FAST).add(READS);
    table.read("argetrange", SINCE, 4, read, Reads::getRange).add(READS);
    table.read("arscan", SINCE, -4, read, Reads::scan).add(READS);
    table.read("argrep", SINCE, -6, read, Grep::run).add(READS);
    table.read("arop", SINCE, -5, read, Aggregation::run).add(READS);
    table.read("arlen", SINCE, 2, read, Reads::length).flags(FAST).add(READS);
    table.read("arcount", SINCE, 2, read, Reads::count).flags(FAST).add(READS);
    table.read("arnext", SINCE, 2, read, Reads::next).flags(FAST).add(READS);
    table.read("arlastitems", SINCE, -3, read, Reads::lastItems).add(READS);
    table.read("arinfo", SINCE, -2, read, Reads::info).add(READS);

    List<KeySpec> update = List.of(KeySpec.key(1).with(RW, UPDATE));
    table
        .write("arset", SINCE, -4, update, VERBATIM, Writes::set)
        .flags(DENYOOM, FAST)
        .add(STORES, events(ARRAY, "arset"), sent(Update.SETS_CONSECUTIVE_INDEXES));
    table
        .write("armset", SINCE, -4, update, VERBATIM, Writes::mSet)
        .flags(DENYOOM, FAST)
        .add(STORES, events(ARRAY, "armset"), sent(Update.SETS_INDEXES));
    table
        .write("arinsert", SINCE, -3, update, VERBATIM, Writes::insert)
        .flags(DENYOOM, FAST)
        .add(STORES, events(ARRAY, "arinsert"), sent(Update.MERGES));
    table
        .write("arring", SINCE, -4, update, VERBATIM, Writes::ring)
        .flags(DENYOOM)
        .add(STORES, events(ARRAY, "arring"), sent(Update.MERGES));
    table
        .write("arseek", SINCE, 3, update, VERBATIM, Writes::seek)
        .flags(FAST)
        .add(CHANGES, events(ARRAY, "arseek"), sent(Update.ADJUSTS_EXISTING));
    List<KeySpec> delete = List.of(KeySpec.key(1).with(RW, DELETE));
    table
        .write("ardel", SINCE, -3, delete, VERBATIM, Writes::delete)
        .flags(FAST)
        .add(CHANGES, events(ARRAY, "ardel"), sent(Update.REMOVES_INDEXES));
    table
        .write("ardelrange", SINCE, -4, delete, VERBATIM, Writes::deleteRanges)
        .add(CHANGES, events(ARRAY, "ardelrange"), sent(Update.REMOVES_INDEX_RANGES));
  }
}
