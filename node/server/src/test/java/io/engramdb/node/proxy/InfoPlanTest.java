package io.engramdb.node.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Routing.Policy;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The endpoint's own shard is the second, so the text comes from another. */
@NullMarked
class InfoPlanTest {
  private static final Route FIRST = route("first", "0-99");
  private static final Route OWN = route("own", "100-16383");
  private static final Routes ROUTES = new Routes(List.of(OWN, FIRST));
  private static final String DOWN = "-CLUSTERDOWN\r\n";
  private static final String SERVER = "# Server\r\nhz:10\r\n\r\n";
  private static final String RAFT = "\r\n# Raft\r\nraft_term:1\r\n";

  private final InfoPlan plan = new InfoPlan();
  private Operation operation = Operation.output();

  @Test
  void otherShardsAreAskedOnlyForTheRequestedTotals() {
    for (String all : List.of("INFO", "INFO all", "INFO cpu Default", "INFO everything")) {
      assertEquals(
          List.of("first: " + all, "own: INFO CLIENTS KEYSPACE KEYSIZES"), split(all, ROUTES));
    }
    assertEquals(
        List.of("first: INFO cpu clients", "own: INFO CLIENTS"), split("INFO cpu clients", ROUTES));
    assertEquals(List.of("first: INFO replication"), split("INFO replication", ROUTES));
  }

  @Test
  void aRequestForTheKeyspaceNeedsEveryShardWithItsSlots() {
    split("INFO keyspace", ROUTES);
    assertTrue(operation.parts.stream().allMatch(part -> part.exact && !part.optional));
    answer(bulk("# Keyspace\r\n"), DOWN);
    assertEquals(DOWN, merged());
  }

  @Test
  void theReplyOfAnOnlyShardPassesThrough() {
    split("INFO", new Routes(List.of(route("only", "0-16383"))));
    assertTrue(plan.passesThrough());
  }

  @Test
  void totalsReplaceTheNumbersOfTheFirstShard() {
    String own = "db0:keys=5,expires=3,avg_ttl=10,subexpiry=2\r\ndb10:keys=1,expires=0,avg_ttl=0\r\n";
    String other = "db0:keys=1,expires=1,avg_ttl=50\r\ndb2:keys=7,expires=0,avg_ttl=0\r\n";
    split("INFO", ROUTES);
    answer(
        bulk(SERVER + totals(9, other, "db0_distrib_strings_sizes:2=1,1K=4\r\n") + RAFT),
        bulk(totals(1, own, "db0_distrib_strings_sizes:16=2,1K=1\r\ndb0_distrib_sets_items:1=3\r\n")));
    String databases =
        "db0:keys=6,expires=4,avg_ttl=20,subexpiry=2\r\n"
            + "db2:keys=7,expires=0,avg_ttl=0\r\ndb10:keys=1,expires=0,avg_ttl=0\r\n";
    String sizes = "db0_distrib_strings_sizes:2=1,16=2,1K=5\r\ndb0_distrib_sets_items:1=3\r\n";
    assertEquals(bulk(SERVER + totals(10, databases, sizes) + RAFT), merged());
  }

  @Test
  void aVerbatimReplyKeepsItsFormat() {
    String line = "db0:keys=1,expires=0,avg_ttl=0\r\n";
    split("INFO keyspace", ROUTES);
    answer(verbatim("# Keyspace\r\n"), verbatim("# Keyspace\r\n" + line));
    assertEquals(verbatim("# Keyspace\r\n" + line), merged());
  }

  @Test
  void theOwnShardGivesTheTextWithoutKeysIfTheFirstIsUnavailable() {
    String own = totals(2, "db0:keys=1,expires=0,avg_ttl=0\r\n", "db0_distrib_sets_items:1=1\r\n");
    split("INFO", ROUTES);
    answer(DOWN, bulk(own));
    List<Request> more = plan.followUp(operation, ROUTES);
    assertEquals(List.of("own: INFO"), describe(more));
    operation.replaceParts(Stream.concat(operation.parts.stream(), more.stream()).toList());
    answer(DOWN, bulk(own), bulk(SERVER + own + RAFT));
    assertEquals(bulk(SERVER + "# Clients\r\nblocked_clients:2\r\n" + RAFT), merged());
  }

  private static Route route(String shard, String slots) {
    Route.Node primary = new Route.Node(shard, "127.0.0.1", 1, /* local= */ false);
    return new Route(shard, SlotSet.parse(slots), primary, 1, 1);
  }

  private static String totals(int blocked, String databases, String sizes) {
    return "# Clients\r\nblocked_clients:%d\r\n\r\n# Keyspace\r\n%s\r\n# Keysizes\r\n%s"
        .formatted(blocked, databases, sizes);
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private static String verbatim(String text) {
    return "=" + bulk("txt:" + text).substring(1);
  }

  private List<String> split(String request, Routes routes) {
    List<byte[]> words = Stream.of(request.split(" ", -1)).map(Words::of).toList();
    operation = new Operation(null, Policy.INFO, Words.args(words));
    operation.replaceParts(plan.split(operation, routes));
    return describe(operation.parts);
  }

  private static List<String> describe(List<Request> parts) {
    return parts.stream()
        .map(
            part ->
                Words.list(part.args(), 0).stream()
                    .map(Replies::text)
                    .collect(
                        Collectors.joining(
                            " ", Objects.requireNonNull(part.planned).shard() + ": ", "")))
        .toList();
  }

  private void answer(String... replies) {
    for (int i = 0; i < replies.length; i++) {
      operation.parts.get(i).reply = CollectedReply.of(Words.of(replies[i]));
      operation.parts.get(i).failed = replies[i].startsWith("-");
    }
  }

  private String merged() {
    assertEquals(List.of(), plan.followUp(operation, ROUTES));
    return plan.merge(operation.parts).stream().map(Replies::text).collect(Collectors.joining());
  }
}
