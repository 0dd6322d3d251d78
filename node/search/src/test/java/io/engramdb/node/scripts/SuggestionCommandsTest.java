package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.search.definitions.ParameterCommands;
import io.engramdb.snapshot.rdb.RdbChecksum;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The {@code FT.SUG*} commands on one shard. The scores are those that RediSearch 1.2 answers. */
@NullMarked
class SuggestionCommandsTest {
  private TestShard shard = upgraded(new TestShard(2, 1_000_000, 1));

  private static TestShard upgraded(TestShard shard) {
    shard.keyspaces().features().set(FeatureVersion.LATEST);
    return shard;
  }

  /** An underscore stands for a space. */
  private String run(String request) {
    List<String> words = List.of(request.split(" ", -1));
    Args args = Args.of(words.stream().map(word -> word.replace('_', ' ')).toArray(String[]::new));
    return shard.execute(args).toString().replace("\"", "");
  }

  private void check(String request, String reply) {
    assertEquals(reply, run(request), request);
  }

  private String restore(String key, String payload) {
    return shard
        .execute(TestShard.args(List.of("RESTORE", key, "0", payload, "REPLACE")))
        .toString();
  }

  /** RediSearch 1.2.2 wrote this DUMP of "hello", with a payload, and "Wörld". */
  private static String storedForm() throws IOException {
    try (InputStream in = TestShard.class.getResourceAsStream("/stored/suggestions-1.dump")) {
      return new String(requireNonNull(in).readAllBytes(), ISO_8859_1);
    }
  }

  @Test
  void ranksAsRediSearchDoes() {
    for (String entry :
        "hello 1;hello_world 2 PAYLOAD p;Help 3;help 1.1;jello 1;Ünï 1".split(";", -1)) {
      run("FT.SUGADD s " + entry);
    }
    check("FT.SUGGET s HEL", "[Help help hello world hello]");
    check(
        "FT.SUGGET s hello WITHSCORES WITHPAYLOADS",
        "[hello 2147483648 _ hello world 0.7559289336204529 p]");
    check("FT.SUGGET s Help WITHSCORES", "[help 2147483648 Help 3]");
    check("FT.SUGGET s helo FUZZY WITHSCORES MAX 2", "[help 290630304 Help 0.406005859375]");
    check("FT.SUGGET s jelx FUZZY WITHSCORES", "[jello 0.09569649398326874]");
    check("FT.SUGGET s ünï WITHSCORES", "[\\xc3\\x9cn\\xc3\\xaf 0.5773502588272095]");
    check("FT.SUGGET s  MAX 1 WITHSCORES", "[Help 1.341640830039978]");
    check("FT.SUGGET s zzz", "[]");
    check("FT.SUGGET none a", "[]");
    check("FT.SUGGET s h MAX 0", "[]");
  }

  @Test
  void addsIncrementsAndDeletes() {
    shard = upgraded(new TestShard(3, 1_000_000, 1));
    check("FT.SUGADD s zero 0", ":0");
    check("FT.SUGADD s  1", ":0");
    check("EXISTS s", ":0");
    check("FT.SUGADD s four 2 INCR PAYLOAD p", ":1");
    check("FT.SUGADD s four 4 INCR", ":1");
    check("FT.SUGGET s f WITHPAYLOADS WITHSCORES", "[four ,3 p]");
    check("FT.SUGADD s Four inf", ":2");
    check("FT.SUGADD s Four -inf INCR", "-ERR resulting score is not a number (NaN)");
    check("FT.SUGADD s a nan", "-ERR invalid score");
    check("FT.SUGADD s a 1 PAYLOAD", "-Unrecognized argument: PAYLOAD");
    check("FT.SUGGET s a MAX", "-ERR MAX needs an integer that is not negative");
    check(
        "FT.SUGGET s " + "a".repeat(1025) + " FUZZY",
        "-ERR A FUZZY prefix may not exceed 1024 bytes");
    check("TYPE s", "+trietype0");
    check("COPY s t", ":1");
    check("FT.SUGDEL s FOUR", ":0");
    check("FT.SUGDEL s four", ":1");
    check("FT.SUGDEL s Four", ":1");
    check("EXISTS s", ":0");
    check("FT.SUGLEN s", ":0");
    check("FT.SUGLEN t", ":2");
    run("SET s text");
    for (String request : List.of("ADD s a 1", "GET s a", "DEL s a", "LEN s")) {
      assertTrue(run("FT.SUG" + request).startsWith("-WRONGTYPE"), request);
    }
  }

  @Test
  void aPayloadStaysUntilAnotherReplacesIt() {
    run("FT.SUGADD s a 1 PAYLOAD p");
    shard.commit();
    run("FT.SUGADD s a 2");
    run("FT.SUGADD s a 2 INCR");
    check("FT.SUGGET s  WITHPAYLOADS", "[a p]");
    assertEquals(
        List.of("FT.SUGADD s a 2 PAYLOAD p", "FT.SUGADD s a 2 INCR PAYLOAD p"), shard.commit());
    run("FT.SUGADD s a 1 PAYLOAD q");
    check("FT.SUGGET s  WITHPAYLOADS", "[a q]");
    run("FT.SUGADD s a 1 PAYLOAD ");
    check("FT.SUGGET s  WITHPAYLOADS", "[a _]");
  }

  @Test
  void theLogOfRelease04StillRemovesAPayload() {
    shard = new TestShard(2, 1_000_000, 1);
    shard.keyspaces().features().set(FeatureVersion.CLOCK_STEPS);
    run("FT.SUGADD s a 1 PAYLOAD p");
    run("FT.SUGADD s a 1 INCR");
    check("FT.SUGGET s  WITHPAYLOADS", "[a _]");
    assertEquals("FT.SUGADD s a 1 INCR", shard.commit().getLast());
    assertEquals(KeyspaceText.of(shard.keyspaces()), KeyspaceText.of(shard.replayed()));
  }

  @Test
  void theLogHasOnlyTheEditsAndGivesTheSameValues() {
    Random random = new Random(66);
    for (int step = 0; step < 600; step++) {
      String target =
          "k" + random.nextInt(2) + (random.nextBoolean() ? " W" : " w") + random.nextInt(99);
      switch (random.nextInt(40)) {
        case 0 -> run("COPY k0 k1 REPLACE");
        case 1, 2, 3, 4, 5, 6 -> run("FT.SUGDEL " + target);
        case 7, 8, 9 -> run("FT.SUGADD " + target + " " + random.nextDouble() + " PAYLOAD " + step);
        default -> run("FT.SUGADD " + target + " 0." + random.nextInt(9) + " INCR");
      }
      if (step % 10 == 0) {
        shard.commit();
      }
    }
    shard.commit();
    run("FT.SUGADD k0 last 1");
    run("FT.SUGADD k0 ignored 0");
    run("FT.SUGDEL k0 absent");
    assertEquals(1, shard.commit().size());
    assertEquals(
        KeyspaceText.of(shard.keyspaces()),
        KeyspaceText.of(shard.replayed(new ValueLimits(), random)));
  }

  @Test
  void readsAndWritesTheStoredFormOfRediSearch() throws IOException {
    assertEquals("+OK", restore("s", storedForm()));
    check("FT.SUGGET s  WITHPAYLOADS", "[W\\xc3\\xb6rld _ hello pay]");
    assertEquals(withoutFooter(storedForm()), withoutFooter(shard.dump("s")));

    // The last byte of the module's id is its encoding. RediSearch 8.4 adds a number per entry.
    String head = storedForm().substring(0, 9);
    String entry = "\5\2a\0\4\0\0\0\0\0\0\370?";
    for (String body : List.of("\0\2\2" + entry + entry, "\2\2\1" + entry + "\5\1\0\2\0")) {
      assertEquals("+OK", restore("s", withFooter(head + body + "\0")));
      check("FT.SUGLEN s", ":1");
    }
    assertTrue(restore("s", withFooter(head + "\3\2\0\0")).contains("is not supported"));
  }

  private static String withoutFooter(String payload) {
    return payload.substring(0, payload.length() - 10);
  }

  private static String withFooter(String body) {
    byte[] bytes = (body + "\13\0").getBytes(ISO_8859_1);
    ByteBuffer payload = ByteBuffer.allocate(bytes.length + 8).order(ByteOrder.LITTLE_ENDIAN);
    payload.put(bytes).putLong(RdbChecksum.update(0, bytes, 0, bytes.length));
    return new String(payload.array(), ISO_8859_1);
  }

  @Test
  void damagedPayloadsAreRefusedOrUsable() throws IOException {
    Random random = new Random(66);
    String intact = withoutFooter(storedForm());
    for (int round = 0; round < 300; round++) {
      StringBuilder body = new StringBuilder(intact);
      body.setCharAt(9 + random.nextInt(body.length() - 9), (char) random.nextInt(256));
      String reply = restore("s", withFooter(body.toString()));
      if (reply.equals("+OK")) {
        assertTrue(run("FT.SUGGET s wö FUZZY WITHSCORES").startsWith("["));
        assertEquals("+OK", restore("t", shard.dump("s")));
        assertEquals(shard.dump("s"), shard.dump("t"));
      } else {
        assertTrue(reply.startsWith("-ERR Bad data format"), reply);
      }
      shard.commit();
    }
  }

  @Test
  void aValueStaysSmallEnoughToBeRestored() {
    shard = upgraded(new TestShard(new MemoryBudget(96 << 20)));
    String payload = "p".repeat(60_000);
    String reply = ":";
    int count = 0;
    for (; reply.startsWith(":") && count < 1000; count++) {
      reply = run("FT.SUGADD s w" + count + " 1 PAYLOAD " + payload);
      shard.commit();
    }
    assertTrue(reply.startsWith("-OOM") && count > 100, count + ": " + reply);
    check("FT.SUGLEN s", ":" + (count - 1));
    long size =
        requireNonNull(shard.keyspaces().database(0).inspect(new byte[] {'s'})).value().sizeBytes();
    assertTrue(size <= shard.budget().valueLimitBytes());
    check("FT.SUGDEL s w0", ":1");
  }

  @Test
  void everythingNewWaitsForFeatureVersion3() throws IOException {
    shard = new TestShard(new ParameterCommands(new Configuration(ConfigTable.standard())));
    shard.keyspaces().features().set(FeatureVersion.EXTENSIONS);
    String refusal = "needs feature version 3, but the version in force is 2";
    String requests =
        "SUGADD s a 1;SUGGET s a;SUGDEL s a;SUGLEN s;DICTADD d a;DICTDEL d a;DICTDUMP d"
            + ";CONFIG SET MINPREFIX 1;CONFIG SET MAXEXPANSIONS 9;CONFIG SET MAXSEARCHRESULTS 9";
    for (String request : requests.split(";", -1)) {
      assertTrue(run("FT." + request).contains(refusal), request);
    }
    assertTrue(restore("s", storedForm()).contains(refusal));
    check("FT.CONFIG SET MINPREFIX 2", "+OK");
    assertEquals(List.of(), shard.commit());
  }
}
