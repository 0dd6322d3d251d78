package io.engramdb.node.commands;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Crossing.Way;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.ReplyMerge;
import io.engramdb.node.script.ScriptHost;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The column {@code Crossing} of the commands of all features that can use several slots. */
@NullMarked
class CrossingTableTest {
  @AutoClose private final ScriptHost scripts = new ScriptHost();

  private final List<CommandSpec> commands =
      new MeteredShard(1 << 30, false, scripts)
          .table.all().stream()
              .filter(spec -> !spec.hasOneSlot() && spec.usesDatabase() && spec.usesData())
              .filter(spec -> !spec.runsScript())
              .sorted(Comparator.comparing(CommandSpec::fullName))
              .toList();

  /** A new command belongs here, and among the templates of {@code CrossingCommands}. */
  @Test
  void everyCommandHasTheWayThatWasChosenForIt() {
    Map<Way, String> expected =
        Map.of(
            Way.GATHER,
                "bitop cms.merge copy georadius georadiusbymember geosearchstore lcs move msetex"
                    + " msetnx pfcount pfmerge rename renamenx sdiff sdiffstore sinter sintercard"
                    + " sinterstore sort sort_ro sunion sunionstore tdigest.merge zdiff zdiffstore"
                    + " zinter zintercard zinterstore zrangestore zunion zunionstore",
            Way.SPLIT, "del exists json.mget mget mset touch ts.madd unlink",
            Way.SPLIT_AFTER_TRIAL, "json.mset",
            Way.STREAMS, "xread xreadgroup",
            Way.FIRST_FOUND, "blmpop blpop brpop bzmpop bzpopmax bzpopmin lmpop zmpop",
            Way.LIST_MOVE, "blmove brpoplpush lmove rpoplpush",
            Way.SET_MOVE, "smove",
            Way.NONE, "migrate ts.createrule ts.deleterule");
    assertEquals(
        new TreeMap<>(expected),
        commands.stream()
            .collect(
                groupingBy(
                    spec -> spec.crossing().way(),
                    TreeMap::new,
                    mapping(CommandSpec::fullName, joining(" ")))));
  }

  @Test
  void everyRowHasWhatItsWayNeeds() {
    Set<KeyFlag> uses = Set.of(KeyFlag.RO, KeyFlag.RW, KeyFlag.OW);
    Set<ReplyMerge> merges = Set.of(ReplyMerge.FIRST, ReplyMerge.SUM, ReplyMerge.KEY_ORDER);
    for (CommandSpec spec : commands) {
      boolean blocks = spec.has(CommandFlag.BLOCKING);
      boolean fits =
          switch (spec.crossing().way()) {
            // The flags say which values to fetch.
            case GATHER ->
                !blocks
                    && spec.keys().stream()
                        .noneMatch(keys -> Collections.disjoint(keys.flags(), uses));
            case SPLIT, SPLIT_AFTER_TRIAL ->
                !blocks && spec.keys().size() == 1 && merges.contains(spec.routing().merge());
            case STREAMS, FIRST_FOUND -> spec.keys().size() == 1;
            case LIST_MOVE, SET_MOVE -> spec.keys().size() == 2;
            case NONE -> true;
          };
      assertTrue(fits, spec.fullName());
    }
  }
}
