package io.engramdb.node.command;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Routing.Policy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The traits of one row of the command table, with exactly one value for each column. */
@NullMarked
record RowTraits(
    FeatureVersion version,
    MemoryCost cost,
    Routing routing,
    ColdReads coldReads,
    KeyEvents events,
    @Nullable KeyUse keyUse,
    DatabaseUse databaseUse,
    Secrets secrets,
    @Nullable Restriction restriction,
    @Nullable RegionRule regionRule,
    Replaces replaces,
    CreatedKeys createdKeys,
    StringValues stringValues,
    Crossing crossing) {

  /**
   * Selects the last stated value of each column.
   *
   * @throws IllegalArgumentException if a required column has no value
   */
  static RowTraits of(String command, FeatureVersion version, Traits stated) {
    List<CommandTrait> all = new ArrayList<>();
    flatten(stated, all);
    boolean splits = required(command, all, Routing.class).policy() == Policy.MULTI_KEY;
    return new RowTraits(
        version,
        required(command, all, MemoryCost.class),
        required(command, all, Routing.class),
        required(command, all, ColdReads.class),
        required(command, all, KeyEvents.class),
        last(all, KeyUse.class).orElse(null),
        last(all, DatabaseUse.class).orElse(DatabaseUse.SELECTED),
        last(all, Secrets.class).orElse(Secrets.NONE),
        last(all, Restriction.class).orElse(null),
        last(all, RegionRule.class).orElse(null),
        last(all, Replaces.class).orElse(Replaces.UNSTATED),
        last(all, CreatedKeys.class).orElse(CreatedKeys.NONE),
        last(all, StringValues.class).orElse(StringValues.NONE),
        last(all, Crossing.class).orElse(splits ? Crossing.SPLIT : Crossing.GATHER));
  }

  private static void flatten(CommandTrait trait, List<CommandTrait> into) {
    if (trait instanceof Traits preset) {
      preset.parts().forEach(part -> flatten(part, into));
    } else {
      into.add(trait);
    }
  }

  private static <T> T required(String command, List<CommandTrait> all, Class<T> column) {
    return last(all, column)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    command + ": the row states no " + column.getSimpleName()));
  }

  private static <T> Optional<T> last(List<CommandTrait> all, Class<T> column) {
    for (int i = all.size() - 1; i >= 0; i--) {
      if (column.isInstance(all.get(i))) {
        return Optional.of(column.cast(all.get(i)));
      }
    }
    return Optional.empty();
  }

  /**
   * Checks the traits against the rest of their row, so that a wrong preset does not go unnoticed.
   *
   * @throws IllegalArgumentException if they contradict it
   */
  void check(CommandSpec spec) {
    require(spec, cost.grows() || !spec.isDenyOom(), "DENYOOM needs a MemoryCost that grows");
    boolean readOnlyEvents =
        events.shape() == KeyEvents.Shape.NO_WRITE || events.shape() == KeyEvents.Shape.NO_MISSES;
    require(spec, readOnlyEvents != spec.isWrite(), "writes, and only writes, state KeyEvents");
    boolean variable =
        spec.keys().stream().anyMatch(keys -> keys.flags().contains(KeyFlag.VARIABLE_FLAGS));
    require(spec, variable == (keyUse != null), "VARIABLE_FLAGS and KeyUse go together");
    checkRouting(spec);
  }

  private void checkRouting(CommandSpec spec) {
    Policy policy = routing.policy();
    boolean byKeys = policy == Policy.KEYED || policy == Policy.MULTI_KEY || policy == Policy.WATCH;
    require(
        spec,
        policy == Policy.LISTEN || byKeys != spec.keys().isEmpty(),
        "a command is routed by its keys if, and only if, it has keys");
    require(
        spec,
        policy.isDirect() || policy == Policy.ANYWHERE || !spec.has(CommandFlag.BLOCKING),
        "a blocking command is routed BY_KEY, to the ANCHOR or to ANY_NODE");
    require(
        spec,
        policy == Policy.MULTI_KEY || routing.merge() != ReplyMerge.KEY_ORDER,
        "KEY_ORDER needs a command that is split by slot");
    require(
        spec,
        policy != Policy.MULTI_KEY || (spec.keys().size() == 1 && isOpenRange(spec.keys().get(0))),
        "a command that is split by slot needs one range of keys, counted from the end");
  }

  private static boolean isOpenRange(KeySpec keys) {
    return keys.keyword() == null && keys.keyCountPlace() < 0 && keys.last() < 0;
  }

  private static void require(CommandSpec spec, boolean condition, String rule) {
    if (!condition) {
      throw new IllegalArgumentException(spec + ": " + rule);
    }
  }
}
