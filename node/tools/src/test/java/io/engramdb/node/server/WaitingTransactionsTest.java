package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.AwaitedShard;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.SettleTransactionsRequest;
import io.engramdb.node.cli.CommandRun;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.history.ClusterArchive;
import io.engramdb.node.history.KeyHistory;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.restore.ShardArchives;
import io.engramdb.node.shard.DecidedEffects;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.transaction.Transactions;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Caller;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Command;
import io.engramdb.node.transaction.v1.Decision;
import io.engramdb.node.transaction.v1.Execute;
import io.engramdb.node.transaction.v1.Reply;
import io.engramdb.node.transaction.v1.Request;
import io.engramdb.node.transaction.v1.Request.Kind;
import io.engramdb.node.transaction.v1.Step;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of transactions. Node 0 has the key b, node 1 has c, and node 2 has a. */
@NullMarked
@Tag("long")
@Timeout(120)
class WaitingTransactionsTest {
  private static final List<String> SLOTS = List.of("0-5460", "5461-10922", "10923-16383");
  private static final String LOST = shardOf(2);

  private TestCluster cluster;
  private String store;

  @BeforeEach
  void start(@TempDir Path root) throws Exception {
    store = "file:" + root.resolve("store");
    cluster = new TestCluster(root, SLOTS.size());
    for (int node = 0; node < SLOTS.size(); node++) {
      start(node);
    }
    cluster.start();
    for (int node = 0; node < SLOTS.size(); node++) {
      cluster.await(node, "CLUSTER INFO", "cluster_known_nodes:3");
    }
  }

  private void start(int node) throws Exception {
    cluster.start(
        node,
        List.of(node),
        "cluster-enabled yes",
        "cluster-slots " + SLOTS.get(node),
        "snapshot-store " + store + "/shard-" + (node + 1));
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void aCommittedTransactionIsCountedLoggedAndLabelled() throws Exception {
    RespSocket client = cluster.endpoint(0);
    String cursor = startChanges(client);
    check(cluster.direct(0), "CONFIG SET slowlog-log-slower-than 0", "+OK|");
    checkContains(client, "MULTI; SET b 1; SET c 1; SET a 1; EXEC", "*3|+OK|+OK|+OK|");
    checkContains(cluster.direct(0), "SLOWLOG GET", "*1|$4|EXEC|");
    checkContains(cluster.direct(0), "INFO transactions", "transactions_commits:1");

    String events = client.ask("CHANGES READ " + cursor);
    List<String> ids = matches("(?<=\\|transaction\\|\\$\\d\\d\\|)[^|]+", events);
    assertEquals(3, matches("\\|command\\|", events).size(), events);
    assertEquals(List.of(ids.getFirst(), ids.getFirst(), ids.getFirst()), ids);
    check(client, "SET c 2", "+OK|");
    assertEquals(List.of("1 " + ids.getFirst(), "2 null"), history("c"));

    cluster.await(1, "INFO transactions", "transactions_receipts:0");
    check(cluster.direct(0), "CONFIG RESETSTAT", "+OK|");
    checkContains(cluster.direct(0), "INFO transactions", "transactions_commits:0");
    assertEquals("no transactions waiting", run(0).out().strip());
  }

  @Test
  void aShardThatAnswersIsNotSettled() {
    assertTrue(run(1, "--settle", LOST).err().contains("is not destroyed: n2 is running"));
    assertTrue(run(1, "--settle", "nothing").err().contains("there is no shard"));
    try (AdminClient admin = admin(0)) {
      var request = SettleTransactionsRequest.newBuilder().addShardIds(LOST).build();
      assertEquals(
          Reason.FAILED_PRECONDITION,
          assertThrows(AdminException.class, () -> admin.settleTransactions(request)).reason());
    }
  }

  @Test
  void settlingCommitsWhatAnySurvivorHasApplied() throws Exception {
    cluster.stop(2);
    prepare(0, 1, "SET b applied");
    prepare(1, 1, "SET c applied");
    handle(0, request(Kind.COMMIT, 1));
    prepare(0, 2, "SET {b}2 undecided");
    prepare(1, 2, "SET {c}2 undecided");
    decide(1, 1, LOST);
    decide(1, 2, shardOf(0), LOST);
    check(cluster.direct(0), "SAVE", "+OK|");
    cluster.stop(0);
    start(0);
    cluster.await(0, "INFO raft", "raft_state:leading");
    checkContains(cluster.direct(0), "INFO transactions", "transactions_receipts:1");
    assertKeysStayLocked();
    assertListed();

    cluster.stop(0);
    assertTrue(run(1, "--settle", LOST).err().contains("may know an outcome"));
    start(0);
    cluster.await(0, "INFO raft", "raft_state:leading");
    assertEquals(
        List.of("aborted {b}2", "aborted {c}2", "committed ", "committed ", "committed c"),
        states(json(0, "--settle", LOST)));
    check(cluster.direct(0), "GET b; GET {b}2", "$7|applied|$-1|");
    check(cluster.direct(1), "GET c; GET {c}2; SET {c}2 free", "$7|applied|$-1|+OK|");
    for (int node : List.of(0, 1)) {
      for (String kind : List.of("prepares", "decisions", "receipts")) {
        cluster.await(node, "INFO transactions", "transactions_" + kind + ":0");
      }
    }
    assertEquals("no transactions settled", run(0, "--settle", LOST).out().strip());
  }

  private void assertKeysStayLocked() throws Exception {
    RespSocket writer = cluster.direct(1);
    RespSocket spanning = cluster.endpoint(0);
    writer.send("SET c other\r\n");
    spanning.send("RENAME b c\r\n");
    cluster.await(1, "INFO transactions", "transactions_waiting_requests:1");
    cluster.await(1, "INFO transactions", "transactions_waiting_calls:1");
    cluster.await(0, "INFO transactions", "transactions_running:1");
    assertTrue(writer.reply().startsWith("-TRYAGAIN"));
    assertTrue(spanning.reply().startsWith("-TRYAGAIN"));

    checkContains(cluster.direct(0), "INFO transactions", "transactions_error_locked_requests:1");
    String info = writer.ask("INFO transactions");
    assertTrue(info.contains("transactions_waiting_requests:0"), info);
    assertTrue(info.contains("transactions_prepares:2"), info);
    assertTrue(info.contains("transactions_decisions:2"), info);
    String age = matches("(?<=oldest_prepare_seconds:)[\\d.]+", info).getFirst();
    assertTrue(Double.parseDouble(age) >= 5, info);
    String slow = writer.ask("SLOWLOG GET");
    assertFalse(matches(":\\d{7,}\\|\\*3\\|\\$3\\|SET\\|\\$1\\|c\\|", slow).isEmpty(), slow);
  }

  private void assertListed() throws IOException {
    try (AdminClient admin = admin(1)) {
      assertEquals(
          List.of(
              AwaitedShard.newBuilder().setShardId(LOST).setPrepares(2).setDecisions(2).build()),
          admin.status().getAwaitedShardsList().stream()
              .map(each -> each.toBuilder().clearLongestWaitMs().build())
              .toList());
    }
    JsonNode list = json(2);
    assertEquals(
        List.of("committed ", "committed ", "undecided c", "undecided {b}2", "undecided {c}2"),
        states(list));
    assertEquals("[\"" + LOST + "\"]", list.get("notQueried").toString());
    String text = run(2).out().replaceAll(" +", " ");
    assertFalse(matches(LOST + "-1-1 shard-2 undecided shard-3 \\d+ c\n", text).isEmpty(), text);
    assertTrue(text.contains("INCOMPLETE: 4 transactions waiting; no primary: shard-3"), text);
  }

  private static String shardOf(int node) {
    return Integer.toString(node + 1).repeat(40);
  }

  private static Request.Builder request(Kind kind, int number) {
    return Request.newBuilder()
        .setKind(kind)
        .setId(AttemptId.newBuilder().setShard(LOST).setEpoch(1).setNumber(number));
  }

  /** Sends what the lost shard would have sent as a coordinator. */
  private void prepare(int node, int number, String command) {
    Step.Builder step =
        Step.newBuilder()
            .setCaller(Caller.newBuilder().setProtocol(2).setIdentity("redis-7.2"))
            .setCommand(
                Command.newBuilder()
                    .addAllWords(
                        Stream.of(command.split(" ", -1)).map(ByteString::copyFromUtf8).toList()));
    Execute.Builder execute = Execute.newBuilder().setSequence(1).setLocks(true).addSteps(step);
    long draftId = handle(node, request(Kind.EXECUTE, number).setExecute(execute)).getDraftId();
    handle(node, request(Kind.PREPARE, number).setDraftId(draftId).setShared(true));
  }

  private Reply handle(int node, Request.Builder request) {
    Reply reply =
        cluster
            .node(node)
            .onShard(
                shard ->
                    ((Transactions) Objects.requireNonNull(shard.services().spanning()))
                        .handle(request.build()))
            .join();
    assertEquals(Reply.Status.OK, reply.getStatus(), reply::toString);
    return reply;
  }

  /** Logs a decision as an earlier primary of the node's shard would have left it. */
  private void decide(int node, int number, String... participants) {
    Decision.Builder decision =
        Decision.newBuilder()
            .setId(AttemptId.newBuilder().setShard(shardOf(node)).setNumber(number))
            .setTimeMs(System.currentTimeMillis())
            .addAllParticipants(List.of(participants));
    byte[] change = Change.newBuilder().setDecision(decision).build().toByteArray();
    cluster
        .node(node)
        .onShard(
            shard ->
                new DecidedEffects(shard)
                    .apply(
                        StateChange.of(TransactionRecords.of(shard.keyspaces()), change),
                        List.of(),
                        _ -> 0,
                        _ -> true,
                        Provenance.METADATA));
  }

  private AdminClient admin(int node) {
    return AdminClient.connect(
        "127.0.0.1",
        cluster.node(node).port,
        new AdminCredentials(null, null, false, null, null, null));
  }

  private CommandRun run(int exitCode, String... options) {
    List<String> words = new ArrayList<>(List.of("transactions", "--cluster"));
    words.add("127.0.0.1:" + cluster.node(1).port);
    words.addAll(List.of(options));
    CommandRun run = CommandRun.of(words.toArray(String[]::new));
    assertEquals(exitCode, run.code(), run::toString);
    return run;
  }

  private JsonNode json(int exitCode, String... options) throws IOException {
    String[] words = Stream.concat(Stream.of(options), Stream.of("-ojson")).toArray(String[]::new);
    return new ObjectMapper().readTree(run(exitCode, words).out());
  }

  private static List<String> states(JsonNode document) {
    List<String> states = new ArrayList<>();
    for (JsonNode row : document.get("transactions")) {
      states.add(row.get("state").asText() + " " + row.at("/keys/0/key").asText());
    }
    return states.stream().sorted().toList();
  }

  private static String startChanges(RespSocket client) throws IOException {
    return client.ask("CHANGES START NOW").split("\\|", -1)[1];
  }

  /** Returns the value and the transaction of each SET. */
  private List<String> history(String key) throws IOException {
    for (TestNode node : cluster.nodes()) {
      node.run("ENGRAM ARCHIVE");
    }
    List<String> lines = new ArrayList<>();
    try (ShardArchives archives = ShardArchives.open(StoreUrl.parse(store), _ -> {})) {
      ClusterArchive archive = new ClusterArchive(archives, List.of());
      KeyHistory.read(
          archive,
          archive.period(null, null),
          0,
          key.getBytes(UTF_8),
          each -> lines.add(new String(each.command().get(2), UTF_8) + " " + each.transaction()));
    }
    return lines;
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(MatchResult::group).toList();
  }
}
