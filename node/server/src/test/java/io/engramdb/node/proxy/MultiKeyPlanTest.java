package io.engramdb.node.proxy;

import static io.engramdb.node.command.Traits.KEYLESS;
import static io.engramdb.node.command.Traits.READS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeyGroups;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.ReplyMerge;
import io.engramdb.node.command.Routing;
import io.engramdb.node.command.Routing.Policy;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The endpoint splits and merges commands that it knows only from their rows. */
@NullMarked
class MultiKeyPlanTest {
  private final CommandTable.Builder table =
      new CommandTable.Builder().group(CommandGroup.MODULE, FeatureVersion.EXTENSIONS);

  @Test
  void everyPartGetsTheArgumentsAfterTheKeys() {
    Split split = split(KeySpec.keys(1, -2, 1), ReplyMerge.KEY_ORDER, "x {a}1 b {a}2 path");
    assertEquals(List.of("x {a}1 {a}2 path", "x b path"), split.requests());
    assertEquals(
        "*3\r\n$1\r\n1\r\n$1\r\nb\r\n$-1\r\n",
        split.merge("*2\r\n$1\r\n1\r\n$-1\r\n", "*1\r\n$1\r\nb\r\n"));
  }

  @Test
  void everyPartGetsTheArgumentsBeforeTheKeys() {
    Split split = split(KeySpec.keys(2, -1, 1), ReplyMerge.SUM, "x option a b");
    assertEquals(List.of("x option a", "x option b"), split.requests());
    assertEquals(":3\r\n", split.merge(":1\r\n", ":2\r\n"));
  }

  @Test
  void aKeyKeepsItsArgumentsWhereverTheRangeEndsInTheLastGroup() {
    for (int last = -3; last < 0; last++) {
      Split split = split(KeySpec.keys(1, last, 3), ReplyMerge.FIRST, "x a p 1 b q 2 a r 3");
      assertEquals(List.of("x a p 1 a r 3", "x b q 2"), split.requests());
      assertEquals("+OK\r\n", split.merge("+OK\r\n", "+OK\r\n"));
    }
  }

  @Test
  void theErrorOfOnePartIsTheReply() {
    Split split = split(KeySpec.keys(1, -2, 1), ReplyMerge.KEY_ORDER, "x a b path");
    assertEquals("-ERR not yet\r\n", split.merge("*1\r\n$-1\r\n", "-ERR not yet\r\n"));
  }

  @Test
  void anIncompleteGroupIsDetected() {
    CommandSpec spec = row(KeySpec.keys(1, -3, 3), ReplyMerge.FIRST);
    assertTrue(KeyGroups.of(spec, args("x a p 1 b q 2")).isComplete());
    assertFalse(KeyGroups.of(spec, args("x a p 1 b q 2 c")).isComplete());
  }

  @Test
  void repeatedArgumentsCountOncePerPart() {
    CommandSpec spec = row(KeySpec.keys(1, -2, 1), ReplyMerge.KEY_ORDER);
    assertTrue(MultiKeyPlan.heapBytes(spec, args("x a b c " + "p".repeat(100_000))) > 300_000);
  }

  @Test
  void aNodeThatAnswersForTheClusterCannotDoSoInATransaction() {
    for (Routing routing : List.of(Routing.ANY_NODE, Routing.ANY_NODE.forWholeCluster())) {
      CommandSpec spec = table.other("x", "1.0.0", 1, (_, _, _) -> {}).add(KEYLESS, routing);
      assertEquals(Policy.ANYWHERE, Policies.of(spec, args("x")));
      assertEquals(
          !routing.equals(Routing.ANY_NODE),
          Policies.spansShards(Policy.ANYWHERE, spec, args("x"), 0));
    }
  }

  private CommandSpec row(KeySpec keys, ReplyMerge merge) {
    return table
        .read("x", "1.0.0", -2, List.of(keys), (_, _, _) -> {})
        .add(READS, Routing.bySlot(merge));
  }

  private Split split(KeySpec keys, ReplyMerge merge, String request) {
    CommandSpec spec = row(keys, merge);
    Operation operation = new Operation(spec, Policy.MULTI_KEY, args(request));
    MultiKeyPlan plan = new MultiKeyPlan(spec, _ -> true);
    return new Split(plan, plan.split(operation, new Routes(List.of())));
  }

  private static Args args(String request) {
    return Args.of(request.split(" ", -1));
  }

  private record Split(MultiKeyPlan plan, List<Request> parts) {
    List<String> requests() {
      return parts.stream().map(part -> text(part.args())).toList();
    }

    private static String text(Args args) {
      return IntStream.range(0, args.count()).mapToObj(args::text).collect(Collectors.joining(" "));
    }

    String merge(String... replies) {
      for (int i = 0; i < replies.length; i++) {
        parts.get(i).reply = CollectedReply.of(Words.of(replies[i]));
        parts.get(i).failed = replies[i].startsWith("-");
      }
      StringBuilder merged = new StringBuilder();
      plan.merge(parts).forEach(piece -> merged.append(Replies.text(piece)));
      return merged.toString();
    }
  }
}
