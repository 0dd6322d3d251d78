package io.engramdb.node.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.engramdb.node.restore.Alignment.Part;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Command;
import io.engramdb.node.transaction.v1.Decision;
import io.engramdb.node.transaction.v1.Dependency;
import io.engramdb.node.transaction.v1.Prepare;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.restore.ClusterPlanner.ShardPlan;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores of constructed logs of three shards. */
@NullMarked
class AlignmentTest {
  private static final Change NOTHING = Change.getDefaultInstance();
  private static final long END_MS = 1_000_000;

  @TempDir Path temp;
  private final List<BuiltLog> logs = new ArrayList<>();
  private long attempts;

  @BeforeEach
  void createLogs() throws IOException {
    for (int number = 1; number <= 3; number++) {
      logs.add(new BuiltLog(number, SnapshotStore.open(store().child("shard-" + number))));
    }
  }

  private StoreUrl store() {
    return StoreUrl.parse("file:" + temp.resolve("store"));
  }

  /** What a shard knows of another's log when it receives a message from it. */
  private static Dependency onAllOf(BuiltLog log) {
    return Dependency.newBuilder().setShard(log.id).setIndex(log.lastIndex).build();
  }

  /** Logs the steps of one transaction: prepares, the decision, the applications, its removal. */
  private final class Transaction {
    private final BuiltLog coordinator;
    private final List<BuiltLog> others;
    private final List<String> commands;
    private final AttemptId id;
    private int steps;

    /** The first command is the coordinator's. */
    Transaction(BuiltLog coordinator, List<BuiltLog> others, String... commands) {
      this.coordinator = coordinator;
      this.others = others;
      this.commands = List.of(commands);
      id = AttemptId.newBuilder().setShard(coordinator.id).setNumber(++attempts).build();
    }

    /** Logs one step at each of these times. */
    void run(long... timesMs) {
      for (long timeMs : timesMs) {
        step(timeMs, 1);
      }
    }

    /** Returns whether it was the last step. */
    boolean step(long timeMs, int parts) {
      int step = steps++;
      int count = others.size();
      Change.Builder change = Change.newBuilder();
      if (step < count) {
        others.get(step).append(timeMs, parts, change.setPrepare(prepare(step)).build());
      } else if (step > count && step <= 2 * count) {
        change.setResolved(id).addDependencies(onAllOf(coordinator));
        others
            .get(step - count - 1)
            .append(timeMs, parts, change.build(), commands.get(step - count));
      } else {
        others.forEach(other -> change.addDependencies(onAllOf(other)));
        if (step == count) {
          change.setDecision(
              Decision.newBuilder()
                  .setId(id)
                  .addAllParticipants(others.stream().map(log -> log.id).toList()));
          coordinator.append(timeMs, parts, change.build(), commands.getFirst());
        } else {
          coordinator.append(timeMs, parts, change.addForgotten(id).build());
        }
      }
      return step > 2 * count;
    }

    private Prepare prepare(int other) {
      Command.Builder effect = Command.newBuilder();
      Stream.of(commands.get(1 + other).split(" "))
          .forEach(word -> effect.addWords(ByteString.copyFromUtf8(word)));
      Prepare.Builder prepare = Prepare.newBuilder().setId(id);
      prepare.getWritesBuilder().addEffects(effect);
      return prepare.build();
    }
  }

  private Transaction transfer() {
    return new Transaction(logs.get(0), logs.subList(1, 3), "DECRBY a 2", "INCR b", "INCR c");
  }

  private void openAccounts() {
    for (int i = 0; i < 3; i++) {
      logs.get(i).append(10, 1, NOTHING, "SET " + (char) ('a' + i) + " 10");
    }
  }

  private void archive() throws IOException {
    for (BuiltLog log : logs) {
      log.archive(END_MS);
    }
  }

  private RestoredKeys restoreAt(long timeMs) throws IOException {
    return RestoredKeys.of(RestoreRequest.at(store(), Instant.ofEpochMilli(timeMs)), temp);
  }

  private static Map<String, Long> accounts(long a, long b, long c) {
    return Map.of("a", a, "b", b, "c", c);
  }

  @Test
  void aTransactionCountsFromItsDecision() throws IOException {
    openAccounts();
    transfer().run(20, 30, 40, 50, 60, 70);
    archive();
    assertEquals(accounts(10, 10, 10), restoreAt(35).counters());
    for (long timeMs : List.of(45L, 55L, 75L)) {
      RestoredKeys restored = restoreAt(timeMs);
      assertEquals(accounts(8, 11, 11), restored.counters());
      assertFalse(restored.output().contains("moved back"), restored.output());
    }
    RestoreRequest pattern =
        new RestoreRequest(List.of(store()), null, new RestoreTarget.Time(45), null, null, "[ac]");
    assertEquals(Map.of("a", 8L, "c", 11L), RestoredKeys.of(pattern, temp).counters());
  }

  @Test
  void separateRestoresAgreeAlthoughTheSourceGoesOn() throws IOException {
    openAccounts();
    transfer().run(20, 30, 40, 50, 60, 70);
    archive();
    Instant requested = Instant.now().minusSeconds(60);
    try (Stream<Path> files = Files.walk(temp)) {
      for (Path file : files.toList()) {
        Files.setLastModifiedTime(file, FileTime.from(requested));
      }
    }
    transfer().run(LongStream.rangeClosed(END_MS + 1, END_MS + 6).toArray());
    for (BuiltLog log : logs) {
      log.archive(2 * END_MS);
    }
    RestoreRequest newest = RestoreRequest.newest(store());
    assertEquals(accounts(6, 12, 12), RestoredKeys.of(newest, temp).counters());
    Restore shared = new Restore(newest, KeyRing.EMPTY, requested);
    assertEquals(accounts(8, 11, 11), RestoredKeys.of(shared, temp).counters());
  }

  @Test
  void aClockThatIsAheadMovesTheOtherShardsBack() throws IOException {
    openAccounts();
    transfer().run(20, 530, 40, 50, 560, 70);
    archive();
    RestoredKeys restored = restoreAt(100);
    assertEquals(accounts(10, 10, 10), restored.counters());
    assertTrue(
        restored.output().contains("shard-1 is moved back from index 4 to 1"), restored.output());
    assertTrue(restored.output().contains("shard-2 is moved back"), restored.output());
  }

  @Test
  void aShardThatHadNoDataYetLacksItsPrepare() throws IOException {
    logs.get(0).append(10, 1, NOTHING, "SET a 10");
    logs.get(1).append(10, 1, NOTHING, "SET b 10");
    transfer().run(20, 530, 40, 50, 560, 70);
    archive();
    assertEquals(Map.of("a", 10L, "b", 10L), restoreAt(100).counters());
  }

  @Test
  void aRemovedCoordinatorReturnsIfAShardEndsBeforeItsTransaction() throws IOException {
    openAccounts();
    transfer().run(20, 530, 40, 50, 560, 70);
    archive();
    RemovedShards.mark(store().child("shard-1"), 80);
    assertEquals(accounts(10, 10, 10), restoreAt(100).counters());
    assertEquals(accounts(8, 11, 11), restoreAt(540).counters());
    assertEquals(Map.of("b", 11L, "c", 11L), restoreAt(600).counters());
  }

  @Test
  void aRestoreBeforeACommandOmitsItsWholeTransaction() throws IOException {
    openAccounts();
    transfer().run(11, 12, 13, 14, 15, 16);
    new Transaction(logs.get(0), logs.subList(1, 3), "DEL a", "DEL b", "DEL c")
        .run(20, 30, 40, 50, 60, 70);
    archive();
    RestoreRequest request =
        new RestoreRequest(List.of(store()), null, new RestoreTarget.Newest(), "del", null, null);
    assertEquals(accounts(8, 11, 11), RestoredKeys.of(request, temp).counters());
  }

  @Test
  void slotMovesAloneMoveNoShardBack() throws IOException {
    openAccounts();
    logs.get(1).append(500, 1, NOTHING, "INCR b");
    logs.get(0).append(20, 1, Change.newBuilder().addMoves(onAllOf(logs.get(1))).build(), "INCR a");
    new Transaction(logs.get(1), List.of(logs.get(2)), "DECR b", "INCR c").run(600, 610, 620, 630);
    archive();
    assertEquals(accounts(11, 10, 10), restoreAt(100).counters());
  }

  @Test
  void snapshotsThatDisagreeAreRefusedWithoutAnArchive() throws IOException {
    logs.get(2).snapshot(10);
    transfer().run(20, 30, 40);
    logs.get(0).snapshot(50);
    logs.get(1).snapshot(50);
    RestoreRequest request = RestoreRequest.of(List.of(store()));
    String message =
        assertThrows(IOException.class, () -> RestoredKeys.of(request, temp)).toString();
    assertTrue(message.contains("engram snapshot create"), message);
    assertTrue(message.contains("there is no archived log"), message);
  }

  /** Each shard's snapshot follows any number of a transaction's six steps. */
  @Test
  void aForcedRestoreWarnsOfEveryHalfTransaction() throws IOException {
    openAccounts();
    Transaction transfer = transfer();
    List<List<SnapshotSet.Member>> afterSteps = new ArrayList<>();
    for (int steps = 0; steps <= 6; steps++) {
      List<SnapshotSet.Member> members = new ArrayList<>();
      for (BuiltLog log : logs) {
        log.snapshot(1000L * (steps + 1));
        members.add(SnapshotSet.Member.read(log.store, log.store.list().getFirst()));
      }
      afterSteps.add(members);
      transfer.run(20);
    }
    for (int i = 0; i < 7 * 7 * 7; i++) {
      int[] steps = {i % 7, i / 7 % 7, i / 49};
      SnapshotSet set =
          new SnapshotSet(
              IntStream.range(0, 3).mapToObj(n -> afterSteps.get(steps[n]).get(n)).toList(),
              List.of());
      long parts =
          IntStream.range(0, 3)
              .filter(n -> steps[n] >= 3 + n || !set.parts().get(n).decided().isEmpty())
              .count();
      String text = String.join("\n", new UnsettledTransactions(set).describe());
      String context = Arrays.toString(steps) + text;
      assertEquals(set.agrees(), text.isEmpty(), context);
      if (parts == 1 || parts == 2) {
        boolean isOpen = set.members.stream().anyMatch(each -> each.records().openCount(true) > 0);
        assertTrue(text.contains("lacks its log records"), context);
        assertEquals(isOpen, text.contains("transaction " + Protos.nameOf(transfer.id)), context);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void randomCutsEndWhereTheRuleSays(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    writeRandomLogs(random);
    RestoreSource source = new RestoreSource(logs.stream().map(log -> log.store).toList());
    int movedBack = 0;
    int completed = 0;
    for (int round = 0; round < 12; round++) {
      long[] cut = logs.stream().mapToLong(log -> random.nextLong(log.lastIndex) + 1).toArray();
      List<ShardPlan> plans = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        SnapshotStore store = logs.get(i).store;
        RestoreTarget target = new RestoreTarget.Index(cut[i]);
        plans.add(new ShardPlan(store, new RestorePlanner(store, null).plan(target)));
      }
      List<Part> parts = new Alignment(source, plans).align(null, _ -> {});
      movedBack += moveBack(cut);
      for (int i = 0; i < 3; i++) {
        long lastIndex = parts.get(i).shard().plan().lastIndex();
        assertEquals(logs.get(i).entriesUpTo(cut[i]), logs.get(i).entriesUpTo(lastIndex));
        assertEquals(decided(logs.get(i), cut), parts.get(i).decided());
        completed += parts.get(i).decided().size();
      }
    }
    assertTrue(movedBack > 0 && completed > 0, movedBack + " and " + completed);
  }

  /** Some values are large, so that a cut cannot keep all changes in memory. */
  private void writeRandomLogs(SplittableRandom random) throws IOException {
    List<Transaction> running = new ArrayList<>();
    for (int timeMs = 1; timeMs <= 200; timeMs++) {
      int first = random.nextInt(3);
      BuiltLog log = logs.get(first);
      List<BuiltLog> others = List.of(logs.get((first + 1) % 3), logs.get((first + 2) % 3));
      if (timeMs % 40 == 0) {
        log.snapshot(timeMs);
        log.archive(timeMs);
      } else if (random.nextInt(20) == 0) {
        log.append(timeMs, 1, Change.newBuilder().addMoves(onAllOf(others.getFirst())).build());
      } else if (random.nextInt(10) == 0) {
        log.skipIndex();
      } else if (running.size() < 4) {
        String large = "SET k " + "v".repeat(random.nextInt(25) == 0 ? 1_100_000 : 1);
        List<BuiltLog> participants = others.subList(0, 1 + random.nextInt(2));
        running.add(new Transaction(log, participants, "INCR a", large, "INCR c"));
      } else {
        Transaction next = running.get(random.nextInt(running.size()));
        if (next.step(timeMs, 1 + random.nextInt(2))) {
          running.remove(next);
        }
      }
    }
    archive();
  }

  /** The rule in its plainest form. Returns how often it has applied. */
  private int moveBack(long[] cut) {
    for (int i = 0; i < cut.length; i++) {
      for (BuiltLog.Entry entry : logs.get(i).entries) {
        Change change = entry.change();
        if (entry.lastIndex() <= cut[i]
            && Stream.concat(change.getDependenciesList().stream(), change.getMovesList().stream())
                .anyMatch(needed -> needed.getIndex() > cut[numberOf(needed.getShard())])) {
          cut[i] = entry.firstIndex() - 1;
          return 1 + moveBack(cut);
        }
      }
    }
    return 0;
  }

  private List<Prepare> decided(BuiltLog log, long[] cut) {
    List<Prepare> decided = new ArrayList<>();
    for (Prepare prepare : log.stateAt(cut[numberOf(log.id)]).prepares().values()) {
      int coordinator = numberOf(prepare.getId().getShard());
      if (logs.get(coordinator)
          .stateAt(cut[coordinator])
          .decisions()
          .containsKey(prepare.getId())) {
        decided.add(prepare);
      }
    }
    return decided;
  }

  private static int numberOf(String shardId) {
    return shardId.charAt(0) - '1';
  }
}
