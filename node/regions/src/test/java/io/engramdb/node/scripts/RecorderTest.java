package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.rdb.DatasetDigest;
import io.engramdb.node.region.Operation;
import io.engramdb.node.resp.Resp2ReplyWriter;
import io.engramdb.node.resp.RespReplyWriter;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which operations a write makes. That decides the outcome of conflicts. */
@NullMarked
class RecorderTest {
  private final RecordingRegion region = new RecordingRegion(1, 1000);

  private void prepare(String requests) {
    for (String request : requests.split("; ", -1)) {
      region.ask(request);
    }
    region.take();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SET k 1                  | SET k v PX 5               | set k v PXAT 1005
          SET k 1                  | SET k v NX                 | ''
          SET k 1                  | SET k v PXAT 5             | del k
          SET k 1                  | MSET a 1 b 2 a 3           | set a 3; set b 2
          SET k 1                  | DEL k absent               | del k; del absent
          SET k 1                  | RENAME k j                 | del k; set j 1
          SET k 1                  | INCRBYFLOAT k 0.5          | incrbyfloat k 0.5
          SET k x                  | INCR k                     | ''
          SET k 1                  | EXPIRE k 5 GT              | expire k 5 GT
          SET k 1                  | EXPIRE k -1                | del k
          SET k 1                  | EXPIREAT absent 1          | del absent
          SET k 1                  | EXPIRE k 0 XX              | expire k 0 XX
          SET k 1                  | SETNX j v                  | set j v NX
          SET k 1                  | SET k v IFEQ NX            | set k v IFEQ NX
          SET k 1                  | GETSET k v                 | set k v GET
          SET k 1                  | MSETEX 2 k 1 j 2 KEEPTTL   | set k 1 KEEPTTL; set j 2 KEEPTTL
          SET k 1                  | GETEX k                    | ''
          SET k 1                  | BITFIELD k GET u4 0        | ''
          PFADD k a                | PFCOUNT k                  | ''
          SADD k a                 | SADD k a                   | sadd k a
          SADD k a                 | SPOP k 5                   | srem k a
          SADD k a                 | SMOVE k j a                | srem k a; sadd j a
          ZADD k 1 a 2 b 3 c       | ZREMRANGEBYSCORE k 2 9     | zremrangebyscore k 2 9
          ZADD k 1 a 2 b           | ZREMRANGEBYLEX k - +       | zrem k a b
          ZADD k 1 a               | BZPOPMIN j k 0             | zrem k a
          RPUSH k a b c            | RPOP k 2                   | rpop k VALUES c b
          RPUSH k a b c d          | LTRIM k 1 1                | ltrim k 1 1
          RPUSH k a                | LMOVE k k LEFT RIGHT       | rpush k a; lpop k VALUES a
          RPUSH k a                | LPOP k VALUES a            | ''
          XADD k 1-1 f v           | XADD k MAXLEN 1 * f w      | xadd k ANYORDER 1000-1 f w; xtrim k MAXLEN 1
          XADD k 1-1 f v           | XTRIM k MINID ~ 5          | xtrim k MINID 1-2
          XADD k 1-1 f v           | XTRIM k MAXLEN ~ 1         | ''
          XADD k 5-1 f v           | XADD k ANYORDER 1-1 f w    | ''
          JSON.SET k $ [1]         | JSON.MSET k $[0] 2 j $ 3   | json.set k $[0] 2; json.set j $ 3
          JSON.SET k $ [1]         | JSON.DEL k $               | json.del k $
          MULTI; INCR a; SET b 1   | EXEC                       | incr a; set b 1
          """)
  void operationsOf(String before, String request, String operations) {
    prepare(before);
    region.ask(request);
    assertEquals(operations, region.takeCommands().replace("\n", "; "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SET k 1 PX 5             | SET k v KEEPTTL            | set k v PXAT 1005
          SET k 1                  | SET j v NX                 | set j v
          SET k 1                  | GETDEL k                   | del k
          SET k 1                  | EXPIREAT absent 1          | ''
          SET k 1                  | LTRIM absent 0 1           | ''
          ZADD k 1 a 2 b 3 c       | ZREMRANGEBYSCORE k 2 9     | zrem k b c
          RPUSH k a b c d          | LTRIM k 1 1                | lpop k VALUES a; rpop k VALUES d c
          XADD k 1-1 f v           | XADD k MAXLEN 1 * f w      | xadd k ANYORDER 1000-1 f w; xdel k 1-1
          XADD k 1-1 f v           | XTRIM k MINID 5 DELREF     | xdel k 1-1
          JSON.SET k $ [1]         | JSON.DEL k $               | del k
          """)
  void operationsForAPeerOfRelease03(String before, String request, String operations) {
    region.groupVersion = FeatureVersion.EXTENSIONS;
    operationsOf(before, request, operations);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HSET k f 1 g 2                 | [f, g]
          HINCRBY k f 1                  | [f]
          HGETDEL k FIELDS 2 f g         | [f, g]
          SREM k a b                     | [a, b]
          ZADD k gt CH 1 nx 2 b          | [nx, b]
          ZINCRBY k 1 a                  | [a]
          GEOADD k NX 13 38 a 15 37 b    | [a, b]
          PERSIST k                      | []
          HEXPIRE k 5 FIELDS 1 f         | whole
          RPUSH k a                      | whole
          """)
  void membersOf(String request, String expected) {
    region.ask(request);
    List<byte[]> members = region.take().getFirst().members();
    assertEquals(expected, members == null ? "whole" : RecordingRegion.texts(members).toString());
  }

  @Test
  void expiryMakesNoOperationAndEvictionADeletion() {
    prepare("SET lazy 1 PX 5; SET active 1 PX 5; HSET h f 1 g 2; HPEXPIRE h 5 FIELDS 1 f");
    region.shard.advance(200);
    region.ask("SUNIONSTORE out lazy");
    region.ask("COPY h h2 DB 99");
    region.ask("RENAMENX h h");
    region.shard.cycle();
    assertEquals(":1", region.ask("DBSIZE"));
    assertEquals("", region.takeCommands());
    region.shard.limitMemory(1, EvictionPolicy.ALLKEYS_RANDOM);
    region.ask("GET other");
    assertEquals("del h", region.takeCommands());
  }

  @Test
  void onlyWhatIsRunForAClientMakesOperations() {
    prepare("MSET a 1 b 2");
    Shard shard = region.shard.shard();
    shard.beginTurn();
    assertNull(shard.replicated().runFor(Provenance.SLOT_CLEANUP, deletion('a'), shard.nowMs()));
    assertNull(shard.replicated().runFor(Provenance.CLIENT, deletion('b'), shard.nowMs()));
    assertEquals("del b", region.takeCommands());
    assertNotNull(region.shard.replicate("SET", "k", "v"));
  }

  private static List<Effect> deletion(char key) {
    return List.of(new Effect(0, new byte[][] {{'D', 'E', 'L'}, {(byte) key}}));
  }

  @Test
  void aFlushIsRefusedInTransactionsAndScriptsUntilTheShardLeaves() {
    prepare("SET k v; MULTI; SET k w");
    assertTrue(region.ask("FLUSHDB").contains("'flushdb' is not allowed in a region"));
    assertTrue(region.ask("EXEC").contains("EXECABORT"));
    assertTrue(region.ask("EVAL \"redis.call('flushall')\" 0").contains("in a region"));
    assertEquals("\"v\"", region.ask("GET k"));
    region.shard.shard().recordOperations(null);
    assertEquals("+OK", region.ask("FLUSHALL"));
    region.ask("SET k v");
    assertEquals("", region.takeCommands());
  }

  @Test
  void anOperationThatDoesNotFitIsRefusedBeforeTheChange() {
    region.groupVersion = FeatureVersion.EXTENSIONS;
    for (int i = 0; i < 8; i++) {
      String large = (char) ('a' + i) + "*200000";
      prepare("RPUSH list %1$s; SADD set %1$s; ZADD zset 1 %1$s".formatted(large));
    }
    String before = DatasetDigest.of(region.shard.keyspaces());
    MemoryBudget budget = region.shard.budget();
    budget.charge(MemoryBudget.Use.CLIENTS, budget.availableBytes() - (2 << 20));
    for (String request :
        List.of("RENAME list other", "MOVE set 1", "LTRIM list 1 0", "ZREMRANGEBYLEX zset - +")) {
      assertTrue(region.ask(request).startsWith("-OOM"), request);
      assertEquals(ShardState.LEADING, region.shard.shard().state(), request);
    }
    assertEquals(List.of(), region.take());
    assertEquals(before, DatasetDigest.of(region.shard.keyspaces()));
    assertEquals(":1", region.ask("DEL list"));
  }

  @Test
  void aBlockedClientMakesItsOperationWhenItIsServed() {
    Shard shard = region.shard.shard();
    Args pop = Args.of("BLMOVE", "k", "j", "LEFT", "RIGHT", "0");
    assertEquals("", region.shard.run(pop));
    assertEquals(List.of(), region.take());
    prepare("RPUSH k a");
    RespReplyWriter reply = new Resp2ReplyWriter();
    reply.target(new ReplyBuffer());
    CommandSpec spec = Objects.requireNonNull(shard.executor().resolve(pop));
    shard.executor().executeAgain(spec, pop, new ClientState(2, "", "", 0), reply);
    assertEquals("rpush j a\nlpop k VALUES a", region.takeCommands());
  }

  /** Logs and other regions hold such operations, so their members must not change. */
  @Test
  void aSeededPopKeepsItsMeaningAndIsNotForClients() {
    prepare("SADD k a b c d e f 1 2");
    assertTrue(region.ask("SPOP k 4 SEED 7").startsWith("-ERR syntax"));
    Args pop = Args.of("SPOP", "k", "4", "SEED", "7");
    region.apply(List.of(Operation.of(region.nextStamp(), 0, pop)));
    assertEquals("[:0 :0 :1 :1 :1 :0 :1 :0]", region.ask("SMISMEMBER k a b c d e f 1 2"));
  }

  @Test
  void aPopRemovesItsElementsWhereverThePeerHasThem() {
    RecordingRegion peer = new RecordingRegion(2, 1000);
    prepare("RPUSH k a b a c d e f g h i j k l m");
    peer.ask("RPUSH k a new a c 7 d a m");
    peer.take();
    region.ask("LPOP k 10");
    region.ask("RPOP k 2");
    List<Operation> pops = region.take();
    assertEquals(
        List.of("LPOP k 1", "LREM k 1 a", "LREM k 1 c", "LREM k 1 d", "RPOP k 1"),
        peer.apply(pops));
    assertEquals("[\"new\" \"7\" \"a\"]", peer.ask("LRANGE k 0 -1"));
    assertEquals(List.of(), peer.take());
    peer.checkReplica();
  }
}
