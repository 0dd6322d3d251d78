package io.engramdb.node.commands;

import static io.engramdb.node.command.Traits.CHANGES;
import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.ON_ANCHOR;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.command.Traits.STORES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ColdReads;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.CommandTable.Builder.Row;
import io.engramdb.node.command.CommandTrait;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeyFlag;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.MemoryCost;
import io.engramdb.node.command.Replication;
import io.engramdb.node.command.ReplyMerge;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Traits;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A row of the command table states every column, and none contradicts the rest of the row. */
@NullMarked
class CommandTraitsTest {
  private static final CommandHandler NOTHING = (_, _, _) -> {};
  private static final CommandTable FULL = FullTable.build();

  private final CommandTable.Builder table =
      new CommandTable.Builder().group(CommandGroup.MODULE, FeatureVersion.EXTENSIONS);

  @Test
  void aRowThatOmitsAColumnIsRejected() {
    List<CommandTrait> columns =
        List.of(MemoryCost.COPIED, Routing.BY_KEY, ColdReads.VALUES, KeyEvents.NONE);
    for (CommandTrait omitted : columns) {
      Traits rest = new Traits(columns.stream().filter(each -> !each.equals(omitted)).toList());
      assertRejected("no " + omitted.getClass().getSimpleName(), () -> write().add(rest));
    }
    assertEquals(MemoryCost.COPIED, write().add(new Traits(columns)).cost());
  }

  @Test
  void presetsLeaveEventsOfWritesAndRoutingOfKeylessCommandsOpen() {
    assertRejected("no KeyEvents", () -> write().add(STORES));
    assertRejected("no KeyEvents", () -> write().add(CHANGES));
    assertRejected("no Routing", () -> keyless().add(KEYLESS));
  }

  @Test
  void aFamilyInheritsNoVersionFromThePreviousOne() {
    assertRejected("no FeatureVersion", () -> table.include(_ -> keyless().add(ON_ANCHOR)));
  }

  @Test
  void aPresetThatContradictsItsRowIsRejected() {
    assertRejected("KeyEvents", () -> write().add(READS));
    assertRejected("KeyEvents", () -> read(KeySpec.key(1)).add(READS, KeyEvents.REMOVAL));
    assertRejected("grows", () -> write().flags(CommandFlag.DENYOOM).add(CHANGES, KeyEvents.NONE));
    assertRejected("has keys", () -> keyless().add(READS));
    assertRejected("has keys", () -> read(KeySpec.key(1)).add(ON_ANCHOR));
    assertRejected("KeyUse", () -> read(KeySpec.key(1).with(KeyFlag.VARIABLE_FLAGS)).add(READS));
  }

  @Test
  void routingThatTheEndpointCannotFollowIsRejected() {
    Routing split = Routing.bySlot(ReplyMerge.KEY_ORDER);
    assertRejected("one range", () -> read(KeySpec.countedAt(1)).add(READS, split));
    assertRejected("one range", () -> read(KeySpec.keys(1, 2, 1)).add(READS, split));
    assertRejected(
        "KEY_ORDER", () -> keyless().add(KEYLESS, Routing.allShards(ReplyMerge.KEY_ORDER)));
    assertRejected(
        "blocking",
        () ->
            keyless()
                .flags(CommandFlag.BLOCKING)
                .add(KEYLESS, Routing.allShards(ReplyMerge.FIRST)));
  }

  @Test
  void theInitialVersionGainsNoCommandThatReachesTheLog() {
    assertEquals(
        131,
        FULL.all().stream()
            .filter(spec -> spec.isWrite() || spec.isLogged())
            .filter(spec -> spec.isAvailableUnder(FeatureVersion.INITIAL))
            // It logs only DEL.
            .filter(spec -> !spec.fullName().equals("cluster|flushslot"))
            .count(),
        "Released builds cannot replay a new command: its row must require a later version");
  }

  @Test
  void onlyValuesThatARequestReadsArePrefetched() {
    assertEquals(1, coldReads("GET k"));
    assertEquals(0, coldReads("TTL k"));
    assertEquals(0, coldReads("SET k get"));
    assertEquals(1, coldReads("SET k v get"));
    assertEquals(1, coldReads("SET k v IFDNE 0"));
    assertEquals(1, coldReads("COPY from to"));
  }

  @Test
  void passwordsAreMarkedAsSecrets() {
    assertEquals(List.of(1, 2), secrets("AUTH user password"));
    assertEquals(List.of(3, 4), secrets("HELLO 3 auth user password SETNAME n"));
    assertEquals(List.of(2, 3), secrets("ACL SETUSER user >password"));
    assertEquals(List.of(5), secrets("CONFIG SET maxmemory 1 masterauth password"));
    assertEquals(List.of(7, 8), secrets("MIGRATE host 1 auth 0 9 AUTH2 user password COPY"));
    assertEquals(List.of(), secrets("SET auth password"));
  }

  private static int coldReads(String request) {
    Args args = Args.of(request.split(" ", -1));
    return Objects.requireNonNull(FULL.resolve(args)).coldReads(args).size();
  }

  private static List<Integer> secrets(String request) {
    Args args = Args.of(request.split(" ", -1));
    CommandSpec spec = Objects.requireNonNull(FULL.resolve(args));
    return IntStream.range(0, args.count())
        .filter(index -> spec.secrets().includes(args, index))
        .boxed()
        .toList();
  }

  private Row write() {
    return table.write("x", "1.0.0", 2, List.of(KeySpec.key(1)), Replication.VERBATIM, NOTHING);
  }

  private Row read(KeySpec keys) {
    return table.read("x", "1.0.0", -2, List.of(keys), NOTHING);
  }

  private Row keyless() {
    return table.other("x", "1.0.0", 1, NOTHING);
  }

  private static void assertRejected(String reason, Executable row) {
    String message = String.valueOf(assertThrows(IllegalArgumentException.class, row).getMessage());
    assertTrue(message.startsWith("x: ") && message.contains(reason), message);
  }
}
