package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.shard.Outcome;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.shard.WriteRecorder;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** ONCE on one shard, and the stored form of its marker. */
@NullMarked
class OnceTest {
  private static final String CART = "ONCE m 60; HINCRBY cart apples 1; HGETALL cart";
  private static final String ABORT = "-EXECABORT Transaction discarded because of";
  private static final String REPLY_LOST =
      "-REPLYLOST The request ran once, but its reply was lost|";

  private TestShard shard = newShard(2);

  private static TestShard newShard(int protocol) {
    TestShard shard = new TestShard(protocol, ScriptFile.DEFAULT_CLOCK_MS, 1);
    shard.keyspaces().features().set(FeatureVersion.LATEST);
    return shard;
  }

  private String run(String command) {
    return shard.run(Args.of(command.split(" ", -1))).replace("\r\n", "|");
  }

  private String exec(String commands) {
    List.of(("MULTI; " + commands).split("; ", -1)).forEach(this::run);
    return run("EXEC");
  }

  private void setMarker(String content) {
    shard.run(Args.of("SET", "m", content.replace("|", "\r\n")));
  }

  private static List<String> storedMarkers() throws IOException {
    try (InputStream in = requireNonNull(OnceTest.class.getResourceAsStream("/once-markers.txt"))) {
      return new String(in.readAllBytes(), ISO_8859_1).lines().skip(1).toList();
    }
  }

  private static String replyIn(String marker) {
    return marker.substring(marker.indexOf('|') + 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void theMarkerHasItsStoredForm(int protocol) throws IOException {
    shard = newShard(protocol);
    String marker = storedMarkers().get(protocol - 2);
    assertEquals(replyIn(marker), exec(CART));
    assertEquals(marker + "|", replyIn(run("GET m")));
  }

  @Test
  void storedMarkersAreAnsweredInEitherProtocol() throws IOException {
    List<String> markers = storedMarkers();
    for (int protocol = 2; protocol <= 3; protocol++) {
      shard = newShard(protocol);
      List<String> replies =
          List.of(replyIn(markers.getFirst()), replyIn(markers.get(protocol - 2)), REPLY_LOST);
      for (int i = 0; i < replies.size(); i++) {
        setMarker(markers.get(i));
        assertEquals(replies.get(i), exec(CART));
      }
      assertEquals(":0|", run("EXISTS cart"));
    }
  }

  @Test
  void theMarkerIsInTheBatchAndLastsItsSeconds() {
    assertEquals("*3|+OK|:1|$-1|", exec("ONCE m 60; INCR a; GET b"));
    run("SET b 1");
    shard.advance(59_000);
    assertEquals("*3|+OK|:1|$-1|", exec("once m 5; incr a; get b"));
    List<List<String>> batches = shard.commitRuns();
    assertEquals(List.of(2, 1), batches.stream().map(List::size).toList());
    assertTrue(
        batches.getFirst().getLast().endsWith("PXAT " + (ScriptFile.DEFAULT_CLOCK_MS + 60_000)));
    shard.advance(2_000);
    assertEquals("*3|+OK|:2|$1|1|", exec("ONCE m 60; INCR a; GET b"));
  }

  @Test
  void errorsAndScriptsArePartOfTheReply() {
    String commands = "ONCE m 60; EVAL return{redis.call('incr','a'),false} 0; LPUSH a x; DEL m";
    String first = exec(commands);
    assertTrue(first.matches("\\*4\\|\\+OK\\|\\*2\\|:1\\|\\$-1\\|-WRONGTYPE.*\\|:0\\|"), first);
    assertEquals(first, exec(commands));
  }

  @ParameterizedTest
  @ValueSource(strings = {"; SET ab d", "; SET a bc", "; SET ab c; SET ab c", ""})
  void otherCommandsAreRefused(String others) {
    exec("ONCE m 60; SET ab c");
    shard.commit();
    assertEquals(
        ABORT + ": ONCEUSED The key of ONCE was used for other commands|",
        exec("ONCE m 60" + others));
    assertEquals(List.of(), shard.commit());
    assertEquals("-ERR EXEC without MULTI|", run("EXEC"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET m 1", "SET m ONCE", "RPUSH m x", "SETRANGE m 17000000 x"})
  void aForeignValueIsRefusedAndKept(String write) {
    run(write);
    shard.commit();
    assertTrue(exec(CART).startsWith(ABORT + ": WRONGTYPE"));
    assertEquals(List.of(), shard.commit());
  }

  @Test
  void aLaterFormatIsRefused() throws IOException {
    setMarker(storedMarkers().getFirst().replace("ONCE 1", "ONCE 2"));
    assertTrue(exec(CART).startsWith(ABORT + ": WRONGTYPE"));
  }

  @Test
  void aDamagedReplyNeverReachesTheClient() throws IOException {
    String marker = storedMarkers().get(1);
    String header = marker.substring(0, marker.indexOf('|') + 1);
    for (int length = header.length(); length < marker.length(); length++) {
      setMarker(marker.substring(0, length));
      assertEquals(REPLY_LOST, exec(CART));
    }
    for (String last :
        List.of(
            ":1|:1|",
            ":x|",
            "|",
            "+a\nb|",
            ">0|",
            "$-2|",
            "$1|ab|",
            "*2147483647|",
            ",1f|",
            "=1|a|",
            "%-1|")) {
      setMarker(header + "*3|+OK|:1|" + last);
      assertEquals(REPLY_LOST, exec(CART), last);
    }
    setMarker(header + "*3|~2|,-1.5e-7|#t|(12|*2|=5|txt:a|_|");
    assertEquals("*3|*2|$7|-1.5e-7|:1|$2|12|*2|$1|a|$-1|", exec(CART));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          INCR a; ONCE m 60               | ONCE must be the first
          ONCE m 60; ONCE n 60            | ONCE must be the first
          ONCE m 0                        | invalid expire time
          ONCE m -1                       | invalid expire time
          ONCE m 1.5                      | invalid expire time
          ONCE m 9223372036854775807      | invalid expire time
          ONCE m                          | wrong number
          ONCE m 60; SCRIPT FLUSH         | 'script
          """)
  void misuseFailsTheTransaction(String commands, String error) {
    run("MULTI");
    String last = List.of(commands.split("; ", -1)).stream().map(this::run).toList().getLast();
    assertTrue(last.startsWith("-ERR " + error), last);
    run("INCR a");
    assertEquals(ABORT + " previous errors.|", run("EXEC"));
    assertEquals(List.of(), shard.commit());
  }

  @Test
  void itNeedsATransactionAndItsFeatureVersion() {
    assertEquals("-ERR ONCE without MULTI|", run("ONCE m 60"));
    assertTrue(run("EVAL return(redis.call('once','m',60)) 0").contains("not allowed from script"));
    shard = new TestShard(2, ScriptFile.DEFAULT_CLOCK_MS, 1);
    shard.keyspaces().features().set(FeatureVersion.CLOCK_STEPS);
    run("MULTI");
    assertTrue(run("ONCE m 60").startsWith("-ERR 'once' needs feature version 4"));
  }

  @Test
  void aBrokenWatchLeavesNoMarkerAndHidesNone() {
    run("WATCH a");
    run("SET a 5");
    assertEquals("*-1|", exec("ONCE m 60; INCR a"));
    assertEquals("*2|+OK|:6|", exec("ONCE m 60; INCR a"));
    run("WATCH a");
    run("SET a 9");
    assertEquals("*2|+OK|:6|", exec("ONCE m 60; INCR a"));
    assertEquals("*1|:10|", exec("INCR a"));
  }

  @Test
  void aDuplicateWaitsForTheFirstCommitOnAnyConnection() {
    Outcome outcome = shard.shard().executor().outcome();
    exec(CART);
    long record = outcome.neededSequence;
    assertTrue(record > 0 && outcome.alwaysSync);
    exec(CART);
    assertEquals(record, outcome.neededSequence);
    assertTrue(outcome.alwaysSync);
  }

  @Test
  void aReplyThatMemoryCannotHoldIsOmitted() {
    shard = new TestShard(new MemoryBudget(64 << 20));
    shard.keyspaces().features().set(FeatureVersion.LATEST);
    run("SETRANGE large 10000000 x");
    shard.commit();
    assertTrue(exec("ONCE m 60; INCR a; GET large").startsWith("*3|+OK|:1|$10000001|"));
    assertEquals(REPLY_LOST, exec("ONCE m 60; INCR a; GET large"));
  }

  @Test
  void withoutItsMarkerNoEffectIsLogged() {
    shard.shard().recordOperations(failingAtSet());
    assertTrue(exec("ONCE m 60; INCR a").startsWith(ABORT + ": OOM"));
    shard.endTurn();
    assertEquals(List.of(), shard.records());
    assertEquals(ShardState.ROLLING_BACK, shard.shard().state());
  }

  /** A recorder that does nothing, except that it lacks memory for a SET. */
  private static WriteRecorder failingAtSet() {
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (method.getName().equals("starting") && arguments[0].toString().equals("set")) {
            throw MemoryBudget.Exceeded.permanently();
          }
          return MethodHandles.zero(method.getReturnType()).invoke();
        };
    return (WriteRecorder)
        Proxy.newProxyInstance(
            OnceTest.class.getClassLoader(), new Class<?>[] {WriteRecorder.class}, handler);
  }

  @Test
  void withMemoryFullOnlyADuplicateIsAnswered() {
    exec("ONCE m 60; INCR a");
    shard.commit();
    shard.limitMemory(1, EvictionPolicy.NOEVICTION);
    assertEquals("*2|+OK|:1|", exec("ONCE m 60; INCR a"));
    assertTrue(exec("ONCE n 60; INCR a").startsWith(ABORT + ": OOM"));
    assertTrue(exec("ONCE n 60; DEL a").startsWith(ABORT + ": OOM"));
    assertEquals(List.of(), shard.commit());
  }
}
