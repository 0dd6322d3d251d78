package io.engramdb.node.peer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.StringValue;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.peer.v1.CallError.Code;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class MessageRouterTest {
  private static final MessageType<StringValue> NOTE =
      new MessageType<>("note", StringValue.parser());
  private static final CallType<StringValue, StringValue> ECHO =
      new CallType<>("echo", StringValue.parser(), StringValue.parser());
  private static final CallType<BytesValue, BytesValue> RAW_ECHO =
      new CallType<>("echo", BytesValue.parser(), BytesValue.parser());
  private static final StringValue HELLO = StringValue.of("hello");
  private static final BytesValue NO_TEXT = BytesValue.of(ByteString.fromHex("ff"));
  private static final String SECRET = "s".repeat(32);

  private FeatureVersion version = FeatureVersion.EXTENSIONS;
  private final List<String> events = new ArrayList<>();

  /** The clocks of the nodes are a day apart. */
  private TestLane a = new TestLane("a", 0, new LaneFormat.Members(() -> version));

  private TestLane b = new TestLane("b", 86_400_000, new LaneFormat.Members(() -> version));

  @AfterEach
  void everyFrameWasReleased() {
    assertEquals(0, a.unreleased + b.unreleased);
  }

  private TestLane shard(String name, String secret, boolean trusted) {
    return new TestLane(
        name, 0, new LaneFormat.Cluster(() -> version, () -> name + ":1", secret, trusted));
  }

  private void serveEcho() {
    b.router.serve(
        ECHO,
        request -> {
          events.add(request.from());
          return completedFuture(request.body());
        });
  }

  private CompletableFuture<StringValue> call() {
    return a.router.call("b", ECHO, HELLO, 100);
  }

  private <R> CompletableFuture<R> exchange(CompletableFuture<R> call) {
    a.deliverTo(b);
    b.deliverTo(a);
    assertTrue(call.isDone());
    return call;
  }

  private static PeerCallException assertFails(Code code, CompletableFuture<?> call) {
    PeerCallException failure = assertInstanceOf(PeerCallException.class, call.exceptionNow());
    assertEquals(code, failure.code());
    return failure;
  }

  @ParameterizedTest
  @EnumSource
  void messagesAndCallsReachMembersAtEveryVersion(FeatureVersion current) {
    version = current;
    b.router.onShardThread(NOTE, (from, note) -> events.add(from + " " + note.getValue()));
    serveEcho();
    a.router.send("b", NOTE, HELLO);
    assertEquals(HELLO, exchange(call()).resultNow());
    assertEquals(List.of("a hello", "a"), events);
  }

  @Test
  void handlersRunOnTheirThreadBeforeTheFrameIsReleased() {
    b.router.onShardThread(
        List.of((byte) 1, (byte) 2), (_, frame) -> events.add("tag " + frame[0]));
    b.router.onMessagingThread(NOTE, (_, _) -> events.add("note"));
    a.router.send("b", NOTE, HELLO);
    b.accept("a", new byte[] {2});
    b.accept("a", a.sent.remove());
    assertEquals(List.of("note"), events);
    assertEquals(1, b.unreleased);
    b.scheduler.runReady();
    assertEquals(List.of("note", "tag 2"), events);
  }

  @Test
  void aTypeOrTagHasOneHandler() {
    serveEcho();
    b.router.onShardThread(List.of((byte) 1), (_, _) -> {});
    assertThrows(IllegalArgumentException.class, this::serveEcho);
    MessageType<StringValue> sameName = new MessageType<>("echo", StringValue.parser());
    assertThrows(
        IllegalArgumentException.class, () -> b.router.onShardThread(sameName, (_, _) -> {}));
    for (byte tag : new byte[] {1, Envelopes.TAG, LegacyMessages.PROGRESS_REPORT}) {
      assertThrows(
          IllegalArgumentException.class,
          () -> b.router.onMessagingThread(List.of(tag), (_, _) -> {}));
    }
  }

  @Test
  void aCallKeepsItsEncoding() {
    serveEcho();
    // The type, the kind, the request id, the timeout and the payload.
    String request = "45 0a046563686f 1001 190700000000000000 2064 3a030a0178";
    b.accept("a", HexFormat.of().parseHex(request.replace(" ", "")));
    b.scheduler.runReady();
    assertEquals(
        "45 0a046563686f 1002 190700000000000000 3a030a0178".replace(" ", ""),
        HexFormat.of().formatHex(b.sent.remove()));
  }

  @Test
  void repliesMayComeLaterAndInAnyOrder() {
    List<Runnable> replies = new ArrayList<>();
    b.router.serve(ECHO, request -> CompletableFuture.supplyAsync(request::body, replies::add));
    var first = a.router.call("b", ECHO, StringValue.of("1"), Long.MAX_VALUE);
    var second = a.router.call("b", ECHO, StringValue.of("2"), 100);
    a.deliverTo(b);
    replies.getLast().run();
    assertEquals("2", exchange(second).resultNow().getValue());
    assertFalse(first.isDone());
    replies.getFirst().run();
    assertEquals("1", exchange(first).resultNow().getValue());
  }

  @Test
  void eachCallTimesOutAtItsOwnDeadlineAndIgnoresALateReply() {
    serveEcho();
    var patient = a.router.call("b", ECHO, HELLO, 5000);
    var hasty = call();
    a.scheduler.advance(99);
    a.scheduler.runTimers();
    assertFalse(hasty.isDone());
    a.scheduler.advance(1);
    a.scheduler.runTimers();
    assertFails(Code.TIMED_OUT, hasty);
    assertEquals(HELLO, exchange(patient).resultNow());
  }

  @Test
  void aRequestThatExpiresInTheQueueIsNotExecuted() {
    serveEcho();
    var _ = call();
    b.accept("a", a.sent.remove());
    b.scheduler.advance(100);
    b.scheduler.runReady();
    assertEquals(List.of(), events);
    assertTrue(b.sent.isEmpty());
  }

  @Test
  void aReplyToAnEarlierProcessCompletesNoCall() {
    serveEcho();
    var _ = call();
    a.deliverTo(b);
    a = new TestLane("a", 0, new LaneFormat.Members(() -> version));
    var call = call();
    b.deliverTo(a);
    assertFalse(call.isDone());
  }

  @Test
  void anUnknownRequestGetsAnErrorAndAnUnknownMessageNothing() {
    a.router.send("b", NOTE, HELLO);
    a.deliverTo(b);
    assertTrue(b.sent.isEmpty());
    assertFails(Code.UNKNOWN_TYPE, exchange(call()));
    b.router.onShardThread(
        new MessageType<>("echo", StringValue.parser()), (_, _) -> events.add("ran"));
    assertFails(Code.UNKNOWN_TYPE, exchange(call()));
    assertEquals(List.of(), events);
  }

  @Test
  void aMalformedRequestFailsItsCall() {
    serveEcho();
    assertFails(Code.MALFORMED, exchange(a.router.call("b", RAW_ECHO, NO_TEXT, 100)));
  }

  @Test
  void aMalformedReplyFailsItsCall() {
    b.router.serve(RAW_ECHO, _ -> completedFuture(NO_TEXT));
    assertFails(Code.MALFORMED, exchange(call()));
  }

  @Test
  void aFailingHandlerHarmsOnlyItsMessage() {
    b.router.onShardThread(NOTE, (_, note) -> events.add(note.getValue().substring(9)));
    b.router.onMessagingThread(List.of((byte) 1), (_, frame) -> events.add("" + frame[9]));
    b.router.serve(
        ECHO,
        request ->
            switch (request.body().getValue()) {
              case "throw" -> throw new IllegalStateException("broken");
              case "refuse" ->
                  CompletableFuture.failedFuture(
                      new PeerCallException(Code.UNAVAILABLE, "loading"));
              default -> completedFuture(request.body());
            });
    a.router.send("b", NOTE, HELLO);
    b.accept("a", new byte[] {1});
    var thrown = exchange(a.router.call("b", ECHO, StringValue.of("throw"), 100));
    assertEquals(
        "java.lang.IllegalStateException: broken", assertFails(Code.FAILED, thrown).getMessage());
    var refused = exchange(a.router.call("b", ECHO, StringValue.of("refuse"), 100));
    assertEquals("loading", assertFails(Code.UNAVAILABLE, refused).getMessage());
    assertEquals(HELLO, exchange(call()).resultNow());
  }

  @Test
  void aViolatedInvariantReachesTheShardThread() {
    b.router.serve(
        ECHO,
        request -> {
          Invariant.check(false, "violated");
          return completedFuture(request.body());
        });
    var _ = call();
    assertThrows(Invariant.InvariantViolation.class, () -> a.deliverTo(b));
  }

  @Test
  void pendingCallsAreBounded() {
    PendingCalls pending = new PendingCalls(a.scheduler);
    for (int i = 0; i < PendingCalls.MAX_CALLS; i++) {
      pending.add("b", ECHO, i == 0 ? 1 : 100);
    }
    assertEquals(
        Code.OVERLOADED,
        assertThrows(PeerCallException.class, () -> pending.add("b", ECHO, 100)).code());
    a.scheduler.advance(1);
    a.scheduler.runTimers();
    assertFalse(pending.add("b", ECHO, 100).result().isDone());
  }

  @Test
  void aFullQueueFailsACallBeforeItsTimeout() {
    serveEcho();
    StringValue large = StringValue.of("x".repeat(1000));
    b.freeBytes = 100;
    assertFails(Code.OVERLOADED, exchange(a.router.call("b", ECHO, large, 100)));
    a.freeBytes = 100;
    assertFails(Code.UNAVAILABLE, a.router.call("b", ECHO, large, 100));
  }

  @Test
  void anOversizedPayloadFailsItsCall() {
    ByteString rope = ByteString.copyFrom(new byte[1 << 10]);
    while (rope.size() < 1 << 30) {
      rope = rope.concat(rope);
    }
    BytesValue huge = BytesValue.of(rope);
    b.router.serve(RAW_ECHO, _ -> completedFuture(huge));
    assertFails(Code.TOO_LARGE, a.router.call("b", RAW_ECHO, huge, 100));
    assertFails(Code.TOO_LARGE, exchange(call()));
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void shardsReplyToTheCallersAddressAndEncryptWithASecret(boolean secret, boolean trusted) {
    a = shard("a", secret ? SECRET : "", trusted);
    b = shard("b", secret ? SECRET : "", trusted);
    serveEcho();
    var call = call();
    assertEquals(!secret, new String(a.sent.element(), ISO_8859_1).contains("hello"));
    // A shard that has not yet learned of the rise still replies.
    version = FeatureVersion.CATALOG;
    a.deliverTo(b);
    assertEquals("a:1", b.lastReceiver);
    assertEquals(HELLO, exchange(call).resultNow());
  }

  @ParameterizedTest
  @CsvSource({"'', ours", "theirs, ours", "'', ''"})
  void anUntrustedLaneAcceptsNothingWithoutTheSecret(String ofSender, String ofReceiver) {
    a = shard("a", ofSender, true);
    b = shard("b", ofReceiver, false);
    serveEcho();
    var _ = call();
    a.deliverTo(b);
    assertEquals(List.of(), events);
    assertTrue(b.sent.isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"CATALOG, true", "EXTENSIONS, false"})
  void nothingLeavesTheShardWithoutTheVersionOrTrust(FeatureVersion current, boolean trusted) {
    version = current;
    a = shard("a", "", trusted);
    a.router.send("b", NOTE, HELLO);
    assertFails(Code.UNAVAILABLE, call());
    assertTrue(a.sent.isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"members", "plain", "encrypted"})
  void damagedFramesLeaveTheRouterWorking(String lane) {
    if (!lane.equals("members")) {
      a = shard("a", lane.equals("plain") ? "" : SECRET, true);
      b = shard("b", lane.equals("plain") ? "" : SECRET, true);
    }
    serveEcho();
    var _ = call();
    List<byte[]> samples = new ArrayList<>(LegacyMessagesTest.frames());
    samples.add(a.sent.remove());
    Random random = new Random(34);
    for (int i = 0; i < 3000; i++) {
      byte[] sample =
          random.nextBoolean() ? samples.getLast() : samples.get(random.nextInt(samples.size()));
      int length = random.nextBoolean() ? sample.length : random.nextInt(sample.length + 8);
      byte[] frame = Arrays.copyOf(sample, length);
      for (int flips = random.nextInt(4); flips > 0 && length > 0; flips--) {
        frame[random.nextInt(length)] ^= (byte) random.nextInt(256);
      }
      b.accept("a", frame);
    }
    b.scheduler.runReady();
    assertEquals(HELLO, exchange(call()).resultNow());
  }
}
