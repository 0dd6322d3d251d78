package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Valkey's commands and options on one node, and the identities that it can report. */
@NullMarked
@SharedFixture
@Tag("cluster")
class ValkeyCommandsTest {
  private static final String NO_DATABASE = "-NOPERM No permissions to access database|";

  private static LoneNode node;
  private static RespSocket admin;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new LoneNode(directory, "--cluster-enabled", "no");
    admin = node.client;
    node.awaitReply("CONFIG SET server-identity redis-8.8", "+OK|"::equals);
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  @Test
  void filtersSelectClients() throws IOException {
    try (RespSocket a = new RespSocket(node.port);
        RespSocket b = new RespSocket(node.port)) {
      check(
          a, "CLIENT SETNAME a; CLIENT SETINFO LIB-NAME x; CLIENT CAPA redirect", "+OK|".repeat(3));
      check(
          b,
          "CLIENT SETNAME b; SELECT 2; CLIENT NO-EVICT ON; CLIENT NO-TOUCH ON",
          "+OK|".repeat(4));
      String both = Pipelines.id(b) + " " + Pipelines.id(a);

      assertEquals("ab", names("IP 127.0.0.1 TYPE normal USER default"));
      assertEquals("ba", names("ID " + both));
      assertEquals("b", names("ID " + both + " NOT-NAME a"));
      for (String filter : List.of("NAME a", "LIB-NAME x", "CAPA r", "NOT-DB 2", "FLAGS N")) {
        assertEquals("a", names(filter), filter);
      }
      for (String filter : List.of("FLAGS Te", "DB 2", "NOT-CAPA r", "NOT-LIB-NAME x")) {
        assertEquals("b", names(filter), filter);
      }
      for (String filter :
          List.of(
              "NOT-ID " + both,
              "IDLE 999",
              "TYPE primary",
              "FLAGS ex",
              "IP 127.0.0",
              "LIB-VER 1")) {
        assertEquals("", names(filter), filter);
      }

      check(admin, "CLIENT KILL NAME \"\"; CLIENT KILL ID " + both + " NOT-DB 0", ":0|:1|");
      assertEquals("", b.rest());
      assertEquals("a", names("SKIPME yes"));
    }
    check(
        admin,
        "CLIENT LIST FLAGS Z; CLIENT LIST DB 16; CLIENT KILL IDLE 0; CLIENT KILL NOT-IDLE 1",
        "-ERR Unknown flags found in the provided filter: Z|"
            + "-ERR DB number should be between 0 and 15|"
            + "-ERR idle should be greater than 0|-ERR syntax error|");
  }

  private static String names(String filter) throws IOException {
    String list = admin.ask("CLIENT LIST " + filter);
    assertTrue(list.startsWith("$"), list);
    return Pattern.compile(" name=(\\w*)")
        .matcher(list)
        .results()
        .map(name -> name.group(1))
        .collect(Collectors.joining());
  }

  @Test
  void theCommandLogsKeepLargeRequestsAndReplies() throws IOException {
    String value = "x".repeat(100);
    check(
        admin,
        "CONFIG SET commandlog-request-larger-than 128 commandlog-reply-larger-than 108;"
            + " SET k %s; GET k; SET k %s; MULTI; GET k; EXEC".formatted(value, value.substring(1)),
        "+OK|+OK|$100|%s|+OK|+OK|+QUEUED|*1|$99|%s|".formatted(value, value.substring(1)));
    check(admin, "COMMANDLOG LEN large-request; COMMANDLOG LEN large-reply", ":1|:1|");
    checkContains(admin, "COMMANDLOG GET -1 large-reply", "|:108|*2|$3|GET|$1|k|");
    checkContains(admin, "COMMANDLOG GET 1 LARGE-REQUEST", "|:128|*3|$3|SET|$1|k|$100|");
    check(
        admin,
        "CONFIG SET commandlog-request-larger-than -1 commandlog-reply-larger-than -1;"
            + " COMMANDLOG RESET large-reply; COMMANDLOG LEN large-reply; COMMANDLOG LEN huge",
        "+OK|+OK|:0|-ERR type should be one of the following: slow, large-request, large-reply|");
    check(admin, "CONFIG SET slowlog-log-slower-than 0; ECHO slow", "+OK|$4|slow|");
    checkContains(admin, "COMMANDLOG GET 1 slow", "|ECHO|$4|slow|");
  }

  @Test
  void aUserReachesOnlyItsDatabases() throws IOException {
    check(admin, "ACL SETUSER u on nopass ~* &* +@all db=2,1,2", "+OK|");
    checkContains(admin, "ACL LIST", " ~* &* db=1,2 +@all|");
    checkContains(admin, "ACL GETUSER u", "|databases|$6|db=1,2|");
    check(admin, "ACL DRYRUN u SELECT 3", "$46|User u has no permissions to access database 3|");
    try (RespSocket user = new RespSocket(node.port)) {
      check(user, "AUTH u x; PING; PUBLISH c m; SWAPDB 1 2", "+OK|+PONG|:0|+OK|");
      for (String command :
          List.of("GET k", "DBSIZE", "SCAN 0", "WATCH k", "FLUSHDB", "MOVE k 1", "COPY k c DB 1")) {
        check(user, command, NO_DATABASE);
      }
      check(user, "MULTI; SELECT 1; SET k 1; EXEC", "+OK|+QUEUED|+QUEUED|*2|+OK|+OK|");
      for (String command :
          List.of("SELECT 0", "MOVE k 0", "COPY k c REPLACE DB 3", "SWAPDB 1 0", "FLUSHALL")) {
        check(user, command, NO_DATABASE);
      }
      check(user, "COPY k DB DB 2; MOVE k 2", ":1|:1|");
      checkContains(
          user, "EVAL \"redis.call('SELECT', 0)\" 0", "No permissions to access database");

      check(admin, "ACL SETUSER u resetdbs \"(db=1 ~a* +@all)\" \"(db=2 ~* +@all)\"", "+OK|");
      check(user, "GET a; GET b", "$-1|-NOPERM No permissions to access a key|");
      checkContains(user, "SORT a GET *", "denied due to insufficient ACL permissions");
      checkContains(user, "MULTI; SELECT 1; GET b; EXEC", "*2|+OK|-NOPERM");
    }
    checkContains(admin, "ACL LOG", "|reason|$8|database|");
    assertTrue(node.number("stats", "acl_access_denied_db") > 0);
    check(
        admin, "ACL SETUSER u db=1,", "-ERR Error in ACL SETUSER modifier 'db=1,': Syntax error|");
    check(admin, "ACL SETUSER u clearselectors alldbs; ACL DRYRUN u FLUSHALL", "+OK|+OK|");
    assertFalse(admin.ask("ACL LIST").contains("dbs"));
  }

  @Test
  void aCancelledSnapshotIsNotKept() throws IOException {
    String idle = "-ERR Background saving is currently not in progress or scheduled|";
    long saves = node.number("persistence", "rdb_saves");
    check(admin, "BGSAVE CANCEL; SET changed 1", idle + "+OK|");
    check(
        admin,
        "BGSAVE; BGSAVE SCHEDULE; BGSAVE CANCEL",
        "+Background saving started|+Background saving scheduled|+Background saving cancelled|");
    node.await("persistence", info -> "0".equals(info.get("rdb_bgsave_in_progress")));
    assertEquals(saves + 1, node.number("persistence", "rdb_saves"), "only the scheduled one");
  }

  @Test
  void infoHelloAndScriptsReportTheIdentity() throws IOException {
    String fields = "return redis.REDIS_VERSION .. ' ' .. (server.VALKEY_VERSION or '-')";
    String library = "#!lua name=v\\nredis.register_function('v', function() " + fields + " end)";
    check(admin, "FUNCTION LOAD \"" + library + "\"", "$1|v|");
    for (List<String> row :
        List.of(
            List.of("redis-7.2", "redis|$7|version|$5|7.2.4", "7.2.4 -"),
            List.of("valkey-9.1", "valkey|$7|version|$5|9.1.0", "7.2.4 9.1.0"),
            List.of("redis-8.8", "redis|$7|version|$5|8.8.0", "8.8.0 -"))) {
      check(admin, "CONFIG SET server-identity " + row.get(0), "+OK|");
      checkContains(admin, "HELLO", "|" + row.get(1) + "|");
      checkContains(admin, "EVAL \"" + fields + "\" 0", "|" + row.get(2) + "|");
      checkContains(admin, "FCALL v 0", "|" + row.get(2) + "|");
      Map<String, String> info = node.info("server");
      assertEquals(
          row.get(2), info.get("redis_version") + " " + info.getOrDefault("valkey_version", "-"));
      assertEquals("standalone", info.get("redis_mode"));
    }
  }

  @Test
  void theClusterCommandsNeedClusterMode() throws IOException {
    check(
        admin,
        "CLUSTERSCAN 0; CLUSTER FLUSHSLOT 1; CLUSTER GETSLOTMIGRATIONS; CLUSTER"
            + " CANCELSLOTMIGRATIONS",
        "-ERR This instance has cluster support disabled|".repeat(4));
  }
}
