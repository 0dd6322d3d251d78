package io.engramdb.node.search.fanout;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.extension.Route;
import io.engramdb.node.peer.LaneFormat;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.peer.Peer;
import io.engramdb.node.search.fanout.v1.PartRequest;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.sim.ManualScheduler;
import io.engramdb.txlog.api.MemberMessages;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Real routers, calls and servers on a lossy network, in virtual time. */
@NullMarked
class GatherTest {
  private static final SlotSet LOW = SlotSet.of(0, 8191);
  private static final SlotSet HIGH = SlotSet.of(8192, 16383);
  private static final SlotSet MOVED = SlotSet.of(100, 199);
  private static final String COORDINATOR = "coordinator";

  private final ManualScheduler scheduler = new ManualScheduler(0);
  private final Ticker ticker = new Ticker(scheduler);
  private final Map<String, MessageRouter> routers = new HashMap<>();
  private final QueryMemory shardMemory = new QueryMemory(Long.MAX_VALUE);
  private final QueryMemory ownMemory = new QueryMemory(Long.MAX_VALUE);
  private final QueryBudget budget = new QueryBudget(ownMemory, 0);
  private final MessageRouter router = connect(COORDINATOR);
  private final PartClient client = new PartClient(ticker);
  private final Shard a = new Shard("a", LOW);
  private final Shard b = new Shard("b", HIGH);
  private final List<Route> routes = new ArrayList<>(List.of(a.route(), b.route()));
  private BiPredicate<String, String> loses = (_, _) -> false;
  private boolean outdated;

  private final class Shard {
    final String name;
    SlotSet slots;
    byte[] data;
    int executions;
    CompletableFuture<Void> gate = completedFuture(null);

    Shard(String name, SlotSet slots) {
      this.name = name;
      this.slots = slots;
      data = name.getBytes(StandardCharsets.US_ASCII);
      new PartServer(ticker, () -> shardMemory, (_, _) -> run()).serve(connect(name));
    }

    private CompletableFuture<EncodedPart> run() {
      executions++;
      return gate.thenApply(_ -> new EncodedPart(slots, data));
    }

    Route route() {
      return new Route(name, slots, false, false, new Peer(router, name));
    }
  }

  private MessageRouter connect(String name) {
    MemberMessages lane =
        new MemberMessages() {
          @Override
          public void receive(Receiver receiver) {}

          @Override
          public void send(String to, byte[] message) {
            if (!loses.test(name, to)) {
              Objects.requireNonNull(routers.get(to)).received(name, message, () -> {});
            }
          }

          @Override
          public long droppedCount() {
            return 0;
          }
        };
    MessageRouter connected =
        MessageRouter.attach(lane, new LaneFormat.Members(() -> FeatureVersion.LATEST), scheduler);
    routers.put(name, connected);
    return connected;
  }

  private Gather<Void> gather() {
    Gather.Source<Void> source =
        new Gather.Source<>() {
          @Override
          public PartRequest request() {
            return PartRequest.getDefaultInstance();
          }

          @Override
          public CompletableFuture<Part<Void>> runHere(boolean onReplica) {
            throw new AssertionError("no route is local");
          }

          @Override
          public boolean isOutdated() {
            return outdated;
          }
        };
    return new Gather<>(() -> routes, client, source, budget, new Gather.Options(false, false));
  }

  private void pass(int ms) {
    scheduler.runReady();
    for (int i = 0; i < ms; i += 10) {
      scheduler.advance(10);
      scheduler.runTimers();
    }
  }

  private static void assertCovers(CompletableFuture<List<Part<Void>>> result, Shard... shards) {
    assertTrue(result.isDone());
    assertEquals(shards.length, result.join().size());
    for (int i = 0; i < shards.length; i++) {
      EncodedPart part = ((Part.Remote<Void>) result.join().get(i)).encoded();
      assertEquals(shards[i].slots, part.slots());
      assertArrayEquals(shards[i].data, part.bytes());
    }
  }

  private static String errorOf(CompletableFuture<?> result) {
    CommandError error = (CommandError) result.exceptionNow();
    return error.code() + " " + error.getMessage();
  }

  private void move(Shard from, Shard to, SlotSet slots) {
    from.slots = from.slots.minus(slots);
    to.slots = to.slots.plus(slots);
  }

  private void learn(Shard... shards) {
    routes.clear();
    for (Shard shard : shards) {
      routes.add(shard.route());
    }
  }

  @AfterEach
  void theShardsKeepNothing() {
    pass(16_000);
    assertEquals(0, shardMemory.usedBytes());
  }

  @Test
  void aSlotThatMovesBetweenTwoAnswersIsNotCountedTwice() {
    b.gate = new CompletableFuture<>();
    var result = gather().start();
    pass(50);
    move(a, b, MOVED);
    b.gate.complete(null);
    pass(50);
    assertCovers(result, a, b);
    assertEquals(2, ownMemory.usedBytes());
  }

  @Test
  void aSlotThatMovesBetweenTwoAnswersIsNotMissed() {
    a.gate = new CompletableFuture<>();
    var result = gather().start();
    pass(50);
    move(a, b, MOVED);
    a.gate.complete(null);
    pass(500);
    assertFalse(result.isDone());
    learn(a, b);
    pass(200);
    assertCovers(result, a, b);
  }

  @Test
  void aShardThatIsNotKnownYetIsAwaitedAndOthersAreAskedOnce() {
    Shard c = new Shard("c", SlotSet.NONE);
    move(a, c, MOVED);
    learn(a, b);
    var result = gather().start();
    pass(2000);
    assertFalse(result.isDone());
    learn(a, b, c);
    pass(20);
    assertCovers(result, a, c, b);
    assertEquals(List.of(1, 1, 1), List.of(a.executions, b.executions, c.executions));
  }

  @Test
  void shardsWithoutSlotsAndRemovedShardsDelayNothing() {
    routes.add(new Route("empty", SlotSet.NONE, false, false, null));
    assertCovers(settled(gather().start(), 0), a, b);

    loses = (from, _) -> from.equals("b");
    var result = settled(gather().start(), 50);
    move(b, a, HIGH);
    learn(a);
    assertCovers(settled(result, 50), a);
  }

  private <T> T settled(T result, int ms) {
    pass(ms);
    return result;
  }

  @Test
  void aFailoverIsRiddenOut() {
    loses = (_, to) -> to.equals("b");
    var result = settled(gather().start(), 3000);
    routes.set(1, new Route("b", HIGH, false, false, null));
    pass(3000);
    Shard successor = new Shard("b2", HIGH);
    routes.set(1, new Route("b", HIGH, false, false, new Peer(router, "b2")));
    assertCovers(settled(result, 20), a, successor);
  }

  @Test
  void theErrorNamesTheSlotsAndTheCause() {
    String prefix = "CLUSTERDOWN Cannot search the slots 8192-16383: ";
    loses = (_, to) -> to.equals("b");
    assertEquals(prefix + "b does not answer", errorOf(settled(gather().start(), 16_000)));
    routes.set(1, new Route("b", HIGH, false, false, null));
    assertEquals(prefix + "their shard has no primary", errorOf(settled(gather().start(), 16_000)));
    learn(a);
    assertEquals(prefix + "no known shard has them", errorOf(settled(gather().start(), 16_000)));
  }

  @Test
  void aLostRequestOrReplyIsRepeatedSoon() {
    for (String silent : List.of(COORDINATOR, "b")) {
      loses = (from, _) -> from.equals(silent);
      var result = settled(gather().start(), 50);
      loses = (_, _) -> false;
      assertCovers(settled(result, 100), a, b);
    }
  }

  @Test
  void aSlowShardRunsOnceAndIsNotTakenForUnavailable() {
    b.gate = new CompletableFuture<>();
    var result = settled(gather().start(), 60_000);
    b.gate.complete(null);
    assertCovers(settled(result, 0), a, b);
    assertEquals(1, b.executions);
  }

  @Test
  void largePartsArriveWholeDespiteLosses() {
    Random random = new Random(1);
    b.data = new byte[8 * PartServer.PIECE_BYTES + 1];
    random.nextBytes(b.data);
    loses = (_, _) -> random.nextInt(4) == 0;
    assertCovers(settled(gather().start(), 14_000), a, b);
    assertEquals(1, b.executions);
    assertEquals(b.data.length + 1, ownMemory.usedBytes());
  }

  @Test
  void aPartThatDoesNotFitIsRefusedBeforeItIsFetched() {
    b.data = new byte[4 * PartServer.PIECE_BYTES];
    ownMemory.limit(b.data.length);
    assertTrue(errorOf(settled(gather().start(), 0)).startsWith("OOM"));
    assertEquals(0, shardMemory.usedBytes());
  }

  @Test
  void cancelingEndsTheWorkOfTheShards() {
    b.gate = new CompletableFuture<>();
    Gather<Void> gather = gather();
    var result = settled(gather.start(), 10);
    assertTrue(shardMemory.usedBytes() > 0);
    gather.cancel();
    assertTrue(settled(result, 0).isCompletedExceptionally());
    assertEquals(0, shardMemory.usedBytes());
  }

  @Test
  void aChangedDefinitionEndsTheRetries() {
    b.gate = CompletableFuture.failedFuture(new RetryException("another definition"));
    var result = settled(gather().start(), 300);
    assertFalse(result.isDone());
    outdated = true;
    assertCovers(settled(result, 110));
  }

  @Test
  void aCursorReadWhoseReplyIsLostTakesOnePage() {
    loses = (from, _) -> from.equals("a");
    PartRequest read = PartRequest.newBuilder().setKind(PartRequest.Kind.READ_CURSOR).build();
    PartCall call = client.call(new Peer(router, "a"), read, budget);
    ticker.add(call::tick);
    pass(3000);
    loses = (_, _) -> false;
    assertArrayEquals(a.data, settled(call.result(), 1000).resultNow().bytes());
    assertEquals(1, a.executions);
    assertEquals(0, shardMemory.usedBytes());
  }
}
