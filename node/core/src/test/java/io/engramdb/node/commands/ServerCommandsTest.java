package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.PeerPosition;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SnapshotStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServerCommandsTest {

  private final ServerHarness harness = new ServerHarness(false);

  private Map<String, String> info(String... sections) {
    List<String> words = new ArrayList<>(List.of("INFO"));
    words.addAll(List.of(sections));
    Map<String, String> fields = new HashMap<>();
    for (String line : harness.run(words.toArray(String[]::new)).split(" ")) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        fields.put(line.substring(0, colon), line.substring(colon + 1));
      }
    }
    return fields;
  }

  @Test
  void infoHasEveryFieldThatToolsRead() {
    harness.run("SET", "k", "v");
    harness.metrics.commands().executed(harness.table.find("get"), 5_000, true);
    harness.metrics.errors().count("ERR");
    Map<String, String> fields = info("everything");
    String required =
        "redis_version redis_mode role run_id tcp_port process_id os uptime_in_seconds"
            + " connected_clients maxclients used_memory used_memory_rss used_memory_dataset"
            + " maxmemory maxmemory_policy mem_fragmentation_ratio number_of_cached_scripts"
            + " loading rdb_last_save_time rdb_last_bgsave_status rdb_bgsave_in_progress"
            + " aof_enabled total_commands_processed instantaneous_ops_per_sec"
            + " instantaneous_input_kbps instantaneous_output_kbps keyspace_hits keyspace_misses"
            + " expired_keys evicted_keys connected_slaves slave0 master_repl_offset"
            + " master_failover_state cmdstat_get errorstat_ERR latency_percentiles_usec_get db0"
            + " cluster_enabled availability_zone blocked_clients total_system_memory"
            + " total_net_input_bytes total_net_output_bytes raft_term raft_leader"
            + " raft_commit_index raft_applied_index raft_commit_usec_p50 raft_commit_usec_p99"
            + " raft_commit_usec_p999 raft_fsync_usec_p99 raft_log_bytes raft_first_index"
            + " raft_peer0 raft_peer1 engram_version";
    for (String name : required.split(" ")) {
      assertTrue(fields.containsKey(name), name);
    }
    assertEquals("7", fields.get("uptime_in_seconds"));
    assertEquals("keys=1,expires=0,avg_ttl=0", fields.get("db0"));
    assertEquals("1", fields.get("aof_enabled"));
    assertEquals(
        "calls=1,usec=5,usec_per_call=5.00,rejected_calls=0,failed_calls=0",
        fields.get("cmdstat_get"));
    assertEquals("ip=10.0.0.2,port=7002,state=online,offset=90,lag=1", fields.get("slave0"));
    assertEquals("1", fields.get("connected_slaves"), "a log-only voter is no replica");
    assertEquals(
        "name=v3,zone=z3,role=log-voter,state=online,match_index=99,lag=1",
        fields.get("raft_peer1"));
  }

  @Test
  void infoShowsTheSectionsAskedFor() {
    assertEquals("$0", harness.run("INFO", "nosuch"));
    assertEquals("$30 # Cluster cluster_enabled:0", harness.run("INFO", "CLUSTER"));
    assertEquals("=34 txt:# Cluster cluster_enabled:0", harness.run3("INFO", "cluster"));
    Map<String, String> two = info("cpu", "cluster");
    assertTrue(two.containsKey("used_cpu_sys") && two.containsKey("cluster_enabled"));
    assertEquals(5, two.size());
    assertFalse(harness.run("INFO").contains("# Commandstats"));
    assertTrue(harness.run("INFO", "default", "commandstats").contains("# Commandstats"));
    assertTrue(harness.run("INFO", "all").contains("# Modules"));
    assertTrue(harness.run("INFO", "everything").contains("# Modules"));
  }

  @Test
  void keySizesFollowEveryChange() {
    for (String request :
        List.of(
            "MSET empty x short 123 long x",
            "SET empty ",
            "SETRANGE long 70000 x",
            "RPUSH list a b c",
            "SADD numbers 1 2 3 70000",
            "SADD set a",
            "ZADD zset 1 a 2 b",
            "HSET hash a 1 b 2",
            "HDEL hash a",
            "XADD stream * a b",
            "SELECT 2",
            "SET gone 1",
            "RPUSH list" + " element".repeat(1500),
            "DEL gone")) {
      harness.run(request.split(" ", -1));
    }
    assertEquals(
        Map.of(
            "db0_distrib_strings_sizes", "0=1,2=1,64K=1",
            "db0_distrib_lists_items", "2=1",
            "db0_distrib_sets_items", "1=1,4=1",
            "db0_distrib_zsets_items", "2=1",
            "db0_distrib_hashes_items", "1=1",
            "db2_distrib_lists_items", "1K=1"),
        info("keysizes"));
  }

  @Test
  void infoOfAReplicaNamesThePrimary() {
    harness.shard.self = FakeShard.B;
    Map<String, String> fields = info("replication");
    assertEquals("slave", fields.get("role"));
    assertEquals("10.0.0.1", fields.get("master_host"));
    assertEquals("7001", fields.get("master_port"));
    assertEquals("up", fields.get("master_link_status"));
    assertEquals("2", fields.get("master_last_io_seconds_ago"));
    assertEquals("98", fields.get("master_repl_offset"));
    harness.shard.primary = null;
    assertEquals("down", info("replication").get("master_link_status"));
  }

  @Test
  void sizesAreReadableAsInRedis() {
    assertEquals("0B", ServerReport.human(0));
    assertEquals("1023B", ServerReport.human(1023));
    assertEquals("1016.47K", ServerReport.human(1040864));
    assertEquals("23.54G", ServerReport.human(25276510208L));
  }

  @Test
  void roleNamesReplicasOrThePrimary() {
    assertEquals("*3 $6 master :100 *1 *3 $8 10.0.0.2 $4 7002 $2 90", harness.run("ROLE"));
    harness.shard.self = FakeShard.B;
    assertEquals("*5 $5 slave $8 10.0.0.1 :7001 $9 connected :98", harness.run("ROLE"));
    harness.shard.loading = true;
    assertEquals("*5 $5 slave $8 10.0.0.1 :7001 $4 sync :98", harness.run("ROLE"));
    harness.shard.primary = null;
    assertEquals("*5 $5 slave $0  :0 $7 connect :98", harness.run("ROLE"));
  }

  @Test
  void aLoadingNodeDoesNotCallAPasswordWrong() {
    harness.shard.loading = true;
    assertTrue(harness.run("AUTH", "logged", "secret").startsWith("-LOADING"));
    assertTrue(harness.run("HELLO", "3", "AUTH", "logged", "secret").startsWith("-LOADING"));
    harness.shard.loading = false;
    assertTrue(harness.run("AUTH", "logged", "secret").startsWith("-WRONGPASS"));
  }

  @Test
  void timeIsShardTime() {
    harness.shard.turnNanos = 2_000_999;
    assertEquals("*2 $2 10 $4 2000", harness.run("TIME"));
    assertEquals("*2 $2 10 $4 2001", harness.run("TIME"));
    harness.shard.turnNanos = 3_000_000;
    assertEquals("*2 $2 10 $4 3000", harness.run("TIME"));
  }

  @Test
  void modulesAreListedOnceTheirVersionIsInForce() {
    assertEquals("*0", harness.run("MODULE", "LIST"));
    assertFalse(harness.run("INFO", "modules").contains("module:"));
    assertEquals("*0", harness.run("COMMAND", "LIST", "FILTERBY", "MODULE", "bf"));
    // Cluster clients read the keys' positions once, when they connect.
    assertTrue(harness.run("COMMAND", "INFO", "bf.add").contains("+fast +module :1 :1 :1"));
    harness.keyspaces.features().set(FeatureVersion.LATEST);
    String entry = "%4 $4 name $2 bf $3 ver :80800 $4 path $0  $4 args *0";
    assertTrue(harness.run3("MODULE", "LIST").contains(entry));
    assertTrue(harness.run("MODULE", "LIST").startsWith("*3 *8 $4 name $6 ReJSON $3 ver :80800"));
    String line = "module:name=bf,ver=80800,api=1,filters=0,usedby=[],using=[],options=[]";
    assertTrue(harness.run("INFO", "modules").contains(line));
    assertTrue(harness.run("COMMAND", "DOCS", "bf.add").contains("$6 module $2 bf"));
    String names = harness.run("COMMAND", "LIST", "FILTERBY", "MODULE", "bf");
    assertTrue(names.startsWith("*52 $10 bf.reserve") && names.endsWith("tdigest.info"), names);
    String bloom = harness.run("COMMAND", "LIST", "FILTERBY", "ACLCAT", "bloom");
    assertTrue(bloom.startsWith("*11 $10 bf.reserve"), bloom);
    assertEquals(bloom, harness.run("ACL", "CAT", "bloom"));
    assertTrue(harness.run("ACL", "CAT", "cms").startsWith("*6 $13 cms.initbydim"));
    assertTrue(harness.run("MODULE", "LOAD", "x.so").startsWith("-ERR MODULE command not allowed"));
  }

  @Test
  void waitAnswersAtOnceWhenEnoughVotersHaveTheWrite() {
    harness.client.lastWriteEpoch = 3;
    harness.client.lastWriteSequence = 55;
    harness.shard.copies = 1;
    assertEquals(":1", harness.run("WAIT", "1", "0"));
    assertEquals("copies 3 55", harness.shard.calls.getFirst());
    assertEquals(":1", harness.run("WAIT", "-1", "0"));
    assertNull(harness.deferred);
  }

  @Test
  void waitIsDeferredUntilEnoughVotersOrTheDeadline() {
    harness.client.lastWriteEpoch = 3;
    harness.client.lastWriteSequence = 55;
    assertEquals("", harness.run("WAIT", "2", "100"));
    assertEquals(ServerHarness.NOW_MS + 100, harness.deferred.deadlineMs());
    // A later write of the same client is not part of this wait.
    harness.client.lastWriteSequence = 56;
    harness.shard.copies = 1;
    assertNull(harness.complete(false));
    assertEquals(":1", harness.complete(true));
    harness.shard.copies = 2;
    assertEquals(":2", harness.complete(false));
    assertEquals("copies 3 55", harness.shard.calls.getLast());
    harness.run("WAIT", "3", "0");
    assertEquals(Long.MAX_VALUE, harness.deferred.deadlineMs());
  }

  @Test
  void waitInsideATransactionAnswersAtOnce() {
    harness.client.lastWriteSequence = 55;
    harness.mayDefer = false;
    assertEquals(":0", harness.run("WAIT", "2", "0"));
    assertEquals("*2 :0 :0", harness.run("WAITAOF", "1", "2", "0"));
  }

  @Test
  void waitOfAClientThatHasWrittenNothingCountsTheVotersThatAnswer() {
    assertEquals(":2", harness.run("WAIT", "2", "0"));
    harness.shard.peers =
        List.of(
            new PeerPosition(FakeShard.B, 90, 9_000, false),
            new PeerPosition(FakeShard.V, 99, 9_500, true),
            new PeerPosition(FakeShard.S, 99, 9_500, true));
    assertEquals("*2 :1 :1", harness.run("WAITAOF", "1", "1", "0"));
  }

  @Test
  void waitAofTellsTheOwnDiskToo() {
    harness.client.lastWriteSequence = 55;
    harness.shard.copies = 2;
    assertEquals("", harness.run("WAITAOF", "1", "1", "5"));
    assertNull(harness.complete(false));
    assertEquals("*2 :0 :2", harness.complete(true));
    harness.shard.onDisk = true;
    assertEquals("*2 :1 :2", harness.complete(false));
  }

  @Test
  void waitRefusesWhatRedisRefuses() {
    assertEquals("-ERR value is not an integer or out of range", harness.run("WAIT", "a", "0"));
    assertEquals("-ERR timeout is negative", harness.run("WAIT", "0", "-1"));
    assertEquals("-ERR timeout is not an integer or out of range", harness.run("WAIT", "0", "a"));
    assertEquals("-ERR timeout is out of range", harness.run("WAIT", "0", "9223372036854775807"));
    assertEquals(
        "-ERR value is out of range, value must between 0 and 1",
        harness.run("WAITAOF", "2", "0", "0"));
    assertEquals(
        "-ERR value is out of range, must be positive", harness.run("WAITAOF", "1", "-1", "0"));
    harness.shard.self = FakeShard.B;
    assertEquals(
        "-ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0"
            + " if a replica is configured to be writable (which is not the default) writes to"
            + " replicas are just local and are not propagated.",
        harness.run("WAIT", "a", "0"));
    assertEquals(
        "-ERR WAITAOF cannot be used with replica instances. Please also note that writes to"
            + " replicas are just local and are not propagated.",
        harness.run("WAITAOF", "0", "0", "0"));
  }

  @Test
  void failoverIsHandedToTheShard() {
    assertEquals("+OK", harness.run("FAILOVER"));
    assertEquals("+OK", harness.run("FAILOVER", "TO", "10.0.0.2", "7002", "TIMEOUT", "50"));
    assertEquals("+OK", harness.run("FAILOVER", "timeout", "9", "to", "10.0.0.2", "7002", "force"));
    assertEquals(
        List.of("failover any 0 false", "failover n2 50 false", "failover n2 9 true"),
        harness.shard.calls);
    assertEquals("-ERR No failover in progress.", harness.run("FAILOVER", "ABORT"));
    harness.shard.failover = ShardStatus.Failover.WAITING_FOR_SYNC;
    assertEquals("-ERR FAILOVER already in progress.", harness.run("FAILOVER"));
    assertEquals("+OK", harness.run("FAILOVER", "ABORT"));
  }

  @Test
  void failoverRefusesWhatRedisRefuses() {
    assertEquals("-ERR syntax error", harness.run("FAILOVER", "TO"));
    assertEquals("-ERR syntax error", harness.run("FAILOVER", "ABORT", "TIMEOUT", "5"));
    assertEquals(
        "-ERR value is not an integer or out of range", harness.run("FAILOVER", "TO", "a", "x"));
    assertEquals(
        "-ERR FAILOVER timeout must be greater than 0", harness.run("FAILOVER", "TIMEOUT", "0"));
    assertEquals(
        "-ERR FAILOVER with force option requires both a timeout and target HOST and IP.",
        harness.run("FAILOVER", "FORCE"));
    assertEquals(
        "-ERR FAILOVER target HOST and PORT is not a replica.",
        harness.run("FAILOVER", "TO", "10.0.0.3", "0"));
    harness.shard.peers =
        List.of(
            new PeerPosition(FakeShard.B, 90, 9_000, false),
            new PeerPosition(FakeShard.V, 90, 9_000, true));
    assertEquals("-ERR FAILOVER requires connected replicas.", harness.run("FAILOVER"));
    harness.shard.self = FakeShard.B;
    assertEquals("-ERR FAILOVER is not valid when server is a replica.", harness.run("FAILOVER"));
    assertTrue(harness.shard.calls.isEmpty());
  }

  @Test
  void aPrimaryFollowsWhomItIsToldTo() {
    assertEquals("+OK", harness.run("REPLICAOF", "no", "one"));
    assertEquals("-ERR Invalid master port", harness.run("SLAVEOF", "10.0.0.9", "70000"));
    assertEquals("+OK", harness.run("SLAVEOF", "10.0.0.9", "6379"));
    assertEquals(
        "+OK Already connected to specified master", harness.run("SLAVEOF", "10.0.0.9", "6379"));
    assertEquals("*5 $5 slave $8 10.0.0.9 :6379 $7 connect :-1", harness.run("ROLE"));
    assertEquals("+OK", harness.run("REPLICAOF", "NO", "ONE"));
    assertTrue(harness.run("ROLE").startsWith("*3 $6 master"));
  }

  @Test
  void shutdownAnswersOnlyIfItIsTakenBack() {
    assertEquals("-ERR syntax error", harness.run("SHUTDOWN", "SAVE", "NOSAVE"));
    assertEquals("-ERR syntax error", harness.run("SHUTDOWN", "ABORT", "NOW"));
    assertEquals("-ERR syntax error", harness.run("SHUTDOWN", "FOO"));
    assertEquals("-ERR No shutdown in progress.", harness.run("SHUTDOWN", "ABORT"));
    assertEquals("", harness.run("SHUTDOWN", "NOSAVE", "NOW", "FORCE"));
    assertEquals(
        List.of("shutdown ShutdownMode[save=false, now=true, force=true, needsSuccessor=false]"),
        harness.shard.calls);
    assertNotNull(harness.deferred);
    assertNull(harness.complete(false));
    assertEquals("+OK", harness.run("SHUTDOWN", "ABORT"));
    assertEquals("-ERR Errors trying to SHUTDOWN. Check logs.", harness.complete(false));
  }

  @Test
  void aSafeShutdownNeedsAReplicaAndAQuorum() {
    String unsafe = "-ERR Errors trying to SHUTDOWN. It is not safe: no replica would take over.";
    assertEquals(unsafe, harness.run("SHUTDOWN", "SAFE", "NOW"));
    assertEquals("", harness.run("SHUTDOWN", "SAFE", "NOW", "FAILOVER"));
    for (boolean replicaAnswers : List.of(true, false)) {
      harness.shard.peers =
          List.of(
              new PeerPosition(FakeShard.B, 90, 9_000, replicaAnswers),
              new PeerPosition(FakeShard.V, 90, 9_000, !replicaAnswers));
      assertEquals(unsafe, harness.run("SHUTDOWN", "SAFE"));
    }
    assertEquals("", harness.run("SHUTDOWN", "SAFE", "FORCE"));
    assertEquals(
        List.of(
            "shutdown ShutdownMode[save=false, now=false, force=false, needsSuccessor=true]",
            "shutdown ShutdownMode[save=false, now=false, force=true, needsSuccessor=false]"),
        harness.shard.calls);
  }

  @Test
  void aSnapshotThatIsPromisedIsAskedFor() {
    assertEquals("+Background saving started", harness.run("BGSAVE", "SCHEDULE"));
    harness.shard.snapshots = new SnapshotStatus(true, 1, 0, 0, 0, false, -1, 0, 0, -1, 0);
    assertEquals("+Background saving scheduled", harness.run("BGSAVE", "SCHEDULE"));
    assertEquals("", harness.run("SHUTDOWN", "SAVE"));
    assertEquals(
        List.of(
            "snapshot",
            "next snapshot",
            "shutdown ShutdownMode[save=true, now=false, force=false, needsSuccessor=false]"),
        harness.shard.calls);
  }

  @Test
  void categoriesComeFromTheTable() {
    assertEquals("$7 default", harness.run("ACL", "WHOAMI"));
    harness.client.user = "ann";
    assertEquals("$3 ann", harness.run("ACL", "WHOAMI"));
    assertTrue(harness.run("ACL", "CAT").startsWith("*30 $8 keyspace $4 read"));
    assertTrue(harness.run("ACL", "CAT", "Admin").contains(" $10 config|get "));
    assertEquals("-ERR Unknown category 'nosuch'", harness.run("ACL", "CAT", "nosuch"));
    assertEquals("-ERR Unknown category 'no'", harness.run("ACL", "CAT", "no\0such"));
    assertEquals(
        "-ERR Unknown category '" + "x".repeat(128) + "'",
        harness.run("ACL", "CAT", "x".repeat(300)));
    assertEquals("*0", harness.run("MODULE", "LIST"));
  }
}
