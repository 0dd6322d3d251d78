package io.engramdb.node.server;

import static io.engramdb.node.net.RespSocket.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code CLIENT HOLD-EXPIRY}. The expiry time 1000 has long passed. */
@Tag("cluster")
class ExpiryHoldTest {
  private static final String ON = "CLIENT HOLD-EXPIRY ON";
  private static final String OFF = "CLIENT HOLD-EXPIRY OFF";
  private static final String INTACT = "$6|intact|";
  private static final String BREACHED = "$8|breached|";
  private static final String ENDED = "$5|ended|";
  private static final String FUTURE = "4102444800000";

  /** Several cycles of background expiry. */
  private static final long CYCLES_MS = 300;

  @TempDir Path root;
  private TestCluster cluster;

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void expiredDataLastForTheHolderAndReachTheReplicas() throws Exception {
    List<TestNode> shard = startReplicated();
    TestNode primary = TestCluster.awaitPrimary(shard);
    RespSocket holder = primary.connect(ON);
    expect(holder, "SET string 1 PXAT 1000", "+OK|", "INCR string", ":2|");
    expect(holder, "RPUSH list a", ":1|", "PEXPIREAT list 1000", ":1|", "RPUSH list b", ":2|");
    expect(holder, "HSETEX hash PXAT 1000 FIELDS 2 a 1 b 2", ":1|");
    expect(holder, "HSET hash c 3", ":1|", "HPEXPIREAT hash 1000 FIELDS 1 c", "*1|:1|");
    expect(holder, "TTL string", ":0|", "HTTL hash FIELDS 1 a", "*1|:0|");
    primary.awaitTimers(CYCLES_MS);

    expect(holder, "RENAME list renamed", "+OK|", "PERSIST renamed", ":1|");
    expect(holder, "EVAL \"return redis.call('PEXPIREAT', 'string', " + FUTURE + ")\" 0", ":1|");
    expect(holder, "HPERSIST hash FIELDS 2 a c", "*2|:1|:1|");
    expect(holder, "SET gone v PXAT 1000", "+OK|", OFF, INTACT, OFF, ENDED);

    for (TestNode node : shard) {
      node.awaitStoredKeys(3);
      assertEquals("$1|2|", node.ask("GET string"));
      assertEquals("*2|$1|a|$1|b|", node.ask("LRANGE renamed 0 -1"));
      assertEquals("*3|$1|1|$-1|$1|3|", node.ask("HMGET hash a b c"));
    }
  }

  @Test
  void otherClientsSeeNoExpiredDataAndTheHolderLearnsOfIt() throws Exception {
    TestNode node = startAlone();
    RespSocket holder = node.connect(ON, "SET key v PXAT 1000", "SET lasting v");
    assertEquals("$1|v|", node.ask("GET lasting"));
    expect(holder, OFF, INTACT, ON, "+OK|", "SET key v PXAT 1000", "+OK|");
    assertEquals("$-1|", node.ask("GET key"));
    expect(holder, ON, "+OK|", OFF, BREACHED);

    expect(holder, ON, "+OK|", "HSET hash a 1 b 2", ":2|");
    expect(holder, "HPEXPIREAT hash 1000 FIELDS 1 a", "*1|:1|");
    assertEquals(":1|", node.ask("HLEN hash"));
    expect(holder, OFF, BREACHED);
  }

  @Test
  void aHoldEndsWithAnotherWriterAResetOrItsConnection() throws Exception {
    TestNode node = startAlone();
    RespSocket holder = node.connect(ON, "SET key v PXAT 1000");
    RespSocket second = node.connect(ON, "SET other v PXAT 1000");
    expect(second, OFF, INTACT);
    node.awaitTimers(CYCLES_MS);
    expect(holder, "EXISTS key", ":1|", "EXISTS other", ":1|");
    node.run("SET own v");
    node.awaitStoredKeys(1);
    expect(holder, OFF, ENDED);

    expect(holder, ON, "+OK|", "SET key v PXAT 1000", "+OK|", "RESET", "+RESET|");
    node.awaitStoredKeys(1);
    node.connect(ON, "SET key v PXAT 1000").close();
    node.awaitStoredKeys(1);
  }

  @Test
  void aTimeThatNoKeyCanHaveStillDeletes() throws Exception {
    RespSocket holder = startAlone().connect(ON, "SET a v", "SET b v", "HSET c f v");
    expect(holder, "PEXPIREAT a 0", ":1|", "PEXPIREAT b -1", ":1|");
    expect(holder, "HPEXPIREAT c 0 FIELDS 1 f", "*1|:2|", "DBSIZE", ":0|");
    expect(holder, "CLIENT HOLD-EXPIRY MAYBE", "-ERR syntax error|");
  }

  @Test
  void aHoldDoesNotOutlastAnotherPrimary() throws Exception {
    List<TestNode> shard = startReplicated();
    TestNode first = TestCluster.awaitPrimary(shard);
    TestNode second = TestCluster.awaitReplicas(shard).getFirst();
    RespSocket holder = first.connect(ON, "SET key v PXAT 1000", "WAIT 2 0");
    expect(second.connect(ON), OFF, ENDED);

    first.depose(second.name);
    first.awaitStoredKeys(0);
    second.depose(first.name);
    Eventually.holds("the first primary returns", first::isPrimary);
    expect(holder, OFF, ENDED);
  }

  @Test
  void aHoldDoesNotOutlastASlotMoveAndTheEndpointHasNone() throws Exception {
    cluster = new TestCluster(root, 2);
    cluster.startShards("0-8191", "8192-16383");
    cluster.awaitLatestVersion();
    RespSocket holder = cluster.node(0).connect(ON, "SET b v PXAT 1000");
    cluster.move("b", 1);
    expect(holder, OFF, BREACHED);
    expect(cluster.endpoint(0), ON, "-ERR unknown subcommand 'HOLD-EXPIRY'|");
  }

  @Test
  void expiredDataLastOnFlash() throws Exception {
    TestNode node = startAlone("flash-size 64mb", "flash-spill-all yes");
    RespSocket holder = node.connect(ON);
    String value = "v".repeat(2000);
    expect(holder, "SET string " + value + " PXAT 1000", "+OK|", "HSET hash a " + value, ":1|");
    expect(holder, "HSETEX hash PXAT 1000 FIELDS 1 b " + value, ":1|");
    expect(holder, "HSETEX all PXAT 1000 FIELDS 1 b " + value, ":1|");
    node.awaitTimers(CYCLES_MS);
    expect(holder, "PERSIST string", ":1|", "HPERSIST hash FIELDS 1 b", "*1|:1|");
    expect(holder, "HPERSIST all FIELDS 1 b", "*1|:1|", OFF, INTACT);
    expect(holder, "STRLEN string", ":2000|", "HSTRLEN hash b", ":2000|");
    expect(holder, "HSTRLEN all b", ":2000|");
  }

  @Test
  void fullMemoryRefusesTheHolderAndTheEndOfTheHoldFreesIt() throws Exception {
    TestNode node = startAlone("maxmemory 4mb", "maxmemory-policy noeviction");
    RespSocket holder = node.connect(ON);
    String value = "v".repeat(50_000);
    String reply = "+OK|";
    for (int i = 0; i < 1000 && reply.equals("+OK|"); i++) {
      reply = holder.ask("SET key" + i + " " + value + " PXAT 1000");
    }
    assertTrue(reply.startsWith("-OOM"), reply);
    expect(holder, "STRLEN key0", ":50000|", OFF, INTACT);
    node.awaitStoredKeys(0);
    expect(holder, "SET key " + value, "+OK|");
  }

  private List<TestNode> startReplicated() throws Exception {
    cluster = new TestCluster(root);
    List<TestNode> shard = cluster.startReplicatedShard();
    cluster.awaitLatestVersion();
    return shard;
  }

  private TestNode startAlone(String... directives) throws Exception {
    cluster = new TestCluster(root);
    TestNode node = cluster.addShard("0-16383", 1).getFirst();
    cluster.start(directives);
    cluster.awaitLatestVersion();
    return node;
  }
}
