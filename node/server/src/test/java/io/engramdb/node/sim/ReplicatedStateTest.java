package io.engramdb.node.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.StateCommands;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.LoggedState;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.sim.SimOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A feature's state and catalog entries on one shard, through faults. */
@NullMarked
class ReplicatedStateTest {
  private static final CatalogKind KIND = new CatalogKind("index", true);
  private static final String ABORTS =
      "for i = 1, 20 do redis.pcall('set', 'big', string.rep('v', 100000)) end";

  /** Appending is not idempotent, so a change that is applied twice shows. */
  private static final class Journal implements LoggedState {
    private final boolean atCommit;
    private String text = "";

    Journal(boolean atCommit) {
      this.atCommit = atCommit;
    }

    @Override
    public String name() {
      return "journal";
    }

    @Override
    public void apply(byte[] change) {
      text += new String(change, UTF_8);
    }

    @Override
    public long growthBytes(byte[] change) {
      return change.length;
    }

    @Override
    public List<byte[]> saveRows() {
      return text.isEmpty() ? List.of() : List.of(text.getBytes(UTF_8));
    }

    @Override
    public void loadRows(List<byte[]> rows) {
      text = "";
      rows.forEach(this::apply);
    }

    @Override
    public long heapBytes() {
      return text.length();
    }

    @Override
    public boolean changesAtCommit() {
      return atCommit;
    }

    @Override
    public boolean survivesRestore() {
      return false;
    }
  }

  private final SimWorld world =
      new SimWorld(7, SimWorld.Shape.plain(), SimOptions.defaults(), (_, log) -> log);
  private final SimNode primary = world.node("n1");
  private final SimNode second = world.node("n2");

  /** What each node's listener has received since the node started. */
  private final Map<SimNode, List<String>> notices = new HashMap<>();

  private boolean upgraded = true;
  private boolean knowsJournal = true;

  private void start(boolean atCommit) {
    world.keepSnapshots();
    world.prepareKeyspaces(
        keyspaces -> {
          if (upgraded) {
            keyspaces.features().set(FeatureVersion.EXTENSIONS);
          }
          if (knowsJournal) {
            keyspaces.states().register(new Journal(atCommit));
          }
          keyspaces.catalog().register(KIND);
        });
    CommandTable table = SimNode.table(ReplicatedStateTest::register);
    world.joinCluster(
        node -> {
          List<String> received = new ArrayList<>();
          notices.put(node, received);
          node.shard().keyspaces().catalog().listen(KIND, (k, v) -> received.add(k + "=" + v));
          return CommandSet.of(table);
        });
    world.startAll();
    world.promote(primary);
  }

  private static void register(CommandTable.Builder table) {
    // An early version, so that only the check in StateCommands refuses.
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL);
    table.other("j.add", "7.2.0", 2, ReplicatedStateTest::add).logged().add(Traits.ON_ANCHOR);
    table
        .other("j.get", "7.2.0", 1, (context, _, reply) -> reply.bulk(journal(context).text))
        .add(Traits.ON_ANCHOR);
    table.other("i.swap", "7.2.0", 4, ReplicatedStateTest::swap).logged().add(Traits.ON_ANCHOR);
  }

  private static Journal journal(ExecutionContext context) {
    return context.keyspaces().states().get(Journal.class);
  }

  private static void add(ExecutionContext context, Args args, ReplyWriter reply) {
    StateCommands.change(context, journal(context), args.copy(1));
    reply.ok();
  }

  /** {@code I.SWAP name expected value}. */
  private static void swap(ExecutionContext context, Args args, ReplyWriter reply) {
    String expected = args.text(2);
    String value = args.text(3);
    StateCommands.changeEntry(
        context,
        "i.swap",
        KIND,
        args.text(1),
        current -> {
          if (!current.equals(expected)) {
            throw CommandError.err("it is " + current);
          }
          return value;
        },
        reply);
  }

  @AfterEach
  void membersAgree() {
    try {
      world.judgeEnd();
      assertEquals(List.of(), world.violations());
    } finally {
      world.snapshots().delete();
    }
  }

  @Test
  void nothingIsWrittenBeforeTheFeatureVersionRises() {
    upgraded = false;
    start(false);
    assertTrue(call(primary, "J.ADD", "a").contains("feature version"));
    assertTrue(call(primary, "I.SWAP", "i", "", "a").contains("feature version"));
    assertEquals(0, primary.shard().replay().appliedRecords());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSnapshotHoldsExactlyTheChangesUpToItsIndex(boolean atCommit) {
    start(atCommit);
    call(primary, "J.ADD", "a");
    stallReplicas(true);
    send(primary, "J.ADD", "b");
    assertNull(primary.durable().startSnapshot());
    world.runFor(5);
    send(primary, "J.ADD", "c");
    stallReplicas(false);
    awaitSnapshot(primary);
    call(primary, "J.ADD", "d");
    assertEquals(4, primary.shard().keyspaces().metadataBytes());

    restart(primary);
    world.promote(primary);
    assertEquals("abcd", call(primary, "J.GET"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostChangeIsNeverReadAndDoesNotStay(boolean atCommit) {
    start(atCommit);
    call(primary, "J.ADD", "a");
    world.log().isolate("n1");
    send(primary, "J.ADD", "lost");
    send(primary, "I.SWAP", "i", "", "lost");
    TestClient reader = send(primary, "J.GET");
    TestClient refused = send(primary, "I.SWAP", "i", "", "other");
    world.promote(second);
    call(second, "J.ADD", "b");
    world.log().heal();
    await(primary, ShardState.FOLLOWING);
    world.runFor(200);

    assertEquals(List.of(), reader.replies());
    assertEquals(List.of(), refused.replies());
    world.promote(primary);
    assertEquals("ab", call(primary, "J.GET"));
    assertEquals("+OK", call(primary, "I.SWAP", "i", "", "kept"));
    assertEquals(List.of("i=kept"), notices.get(primary));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAbortedTransactionChangesNothing(boolean atCommit) {
    start(atCommit);
    call(primary, "J.ADD", "a");
    TestClient client = new TestClient(world, primary);
    client.call("MULTI");
    client.call("J.ADD", "aborted");
    client.call("I.SWAP", "i", "", "aborted");
    client.call("EVAL", ABORTS, "0");
    assertTrue(String.valueOf(client.call("EXEC")).startsWith("-EXECABORT"));
    await(primary, ShardState.LEADING);

    assertEquals("a", call(primary, "J.GET"));
    assertEquals("+OK", call(primary, "I.SWAP", "i", "", "kept"));
    assertEquals(List.of("i=kept"), notices.get(primary));
  }

  @Test
  void entriesAreEditedInOrderAndReportedAtCommitAndOnLoad() {
    start(false);
    stallReplicas(true);
    send(primary, "I.SWAP", "i", "", "a");
    TestClient late = send(primary, "I.SWAP", "i", "", "x");
    send(primary, "I.SWAP", "i", "a", "b");
    send(primary, "I.SWAP", "gone", "", "c");
    assertEquals(List.of(), notices.get(primary));
    stallReplicas(false);
    assertEquals("+OK", call(primary, "I.SWAP", "gone", "c", ""));
    world.runFor(200);

    assertEquals(List.of("-ERR it is a"), late.replies());
    assertEquals(List.of("i=a", "i=b", "gone=c", "gone="), notices.get(primary));
    assertEquals(notices.get(primary), notices.get(second));
    assertNull(second.durable().startSnapshot());
    awaitSnapshot(second);
    restart(second);
    call(primary, "I.SWAP", "i", "b", "d");
    world.runFor(200);
    assertEquals(List.of("i=b", "i=d"), notices.get(second));
  }

  @Test
  void aSnapshotWithAnUnknownStateStopsTheStartAndIsKept() {
    start(false);
    call(primary, "J.ADD", "a");
    assertNull(primary.durable().startSnapshot());
    awaitSnapshot(primary);
    long savedIndex = primary.durable().snapshotStatus().savedIndex();
    primary.crash();
    knowsJournal = false;
    AssertionError refusal = assertThrows(AssertionError.class, () -> world.start(primary));
    String message = Objects.requireNonNull(refusal.getMessage());
    assertTrue(message.contains("the state 'journal', which this build does not know"), message);

    primary.scheduler().kill();
    knowsJournal = true;
    world.start(primary);
    world.runFor(100);
    assertEquals(savedIndex, primary.durable().snapshotStatus().savedIndex());
    world.promote(primary);
    assertEquals("a", call(primary, "J.GET"));
  }

  private void restart(SimNode node) {
    node.crash();
    world.start(node);
    world.runFor(100);
  }

  private void awaitSnapshot(SimNode node) {
    assertTrue(world.runUntil(() -> !node.durable().snapshotStatus().running(), 5_000));
    assertFalse(node.durable().snapshotStatus().savedIndex() < 0);
  }

  private void await(SimNode node, ShardState state) {
    assertTrue(world.runUntil(() -> node.shard().state() == state, 8_000), world::states);
  }

  private void stallReplicas(boolean stalled) {
    world.log().stallDisk("n2", stalled);
    world.log().stallDisk("n3", stalled);
  }

  private String call(SimNode node, String... words) {
    return String.valueOf(new TestClient(world, node).call(words));
  }

  private TestClient send(SimNode node, String... words) {
    TestClient client = new TestClient(world, node);
    client.send(words);
    world.runFor(5);
    return client;
  }
}
