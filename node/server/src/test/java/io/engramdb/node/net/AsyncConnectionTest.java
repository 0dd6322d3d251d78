package io.engramdb.node.net;

import static io.engramdb.node.net.RespSocket.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** CLIENT DURABILITY over real sockets. {@code sim.AsyncSchedulesTest} has the failures. */
@Timeout(60)
class AsyncConnectionTest extends ServerClients {
  private static final String LEVEL = "client durability";
  private static final String SYNC = "$4|sync|";
  private static final String ASYNC = "$5|async|";
  private static final long HOUR_MS = 3_600_000;

  @Test
  void theLevelIsSetShownAndReset() throws Exception {
    RespSocket client = client();
    expect(client, LEVEL, SYNC);
    assertFalse(client.ask("client info").contains("durability="));
    expect(client, "client durability AsYnC", "+OK|", LEVEL, ASYNC);
    assertTrue(client.ask("client info").contains(" durability=async "));
    expect(client, "client durability never", "-ERR syntax error|");
    expect(client, "client durability sync now", "-ERR syntax error|", "multi", "+OK|");
    assertTrue(client.ask("client durability sync").startsWith("-ERR Command not allowed"));
    expect(client, "discard", "+OK|");
    client.ask("hello 2");
    expect(client, LEVEL, ASYNC, "reset", "+RESET|", LEVEL, SYNC);
  }

  @Test
  void asyncUsersIsTheDefaultOfConnectionsThatHaveNotChosen() throws Exception {
    RespSocket client = client();
    expect(client, "acl setuser cache on >p +@all", "+OK|", "auth cache p", "+OK|", LEVEL, SYNC);
    local.users.settings().asyncUsers = Set.of("cache");
    expect(client, LEVEL, ASYNC, "auth default any", "+OK|", LEVEL, SYNC);
    expect(client, "client durability sync", "+OK|", "auth cache p", "+OK|", LEVEL, SYNC);
  }

  @Test
  void aUserWithoutThePermissionNeverGetsAsync() throws Exception {
    RespSocket client = client();
    expect(client, "acl setuser bank on >p +@all -client|durability", "+OK|");
    expect(client, "client durability async", "+OK|", "auth default any", "+OK|", LEVEL, ASYNC);
    expect(client, "auth bank p", "+OK|");
    assertTrue(client.ask("client durability async").startsWith("-NOPERM"));
    assertFalse(client.ask("client info").contains("durability="));
  }

  @Test
  void messagesAndInvalidationsWaitForTheCommit() throws Exception {
    RespSocket listener = client3();
    RespSocket writer = client();
    expect(writer, "client durability async", "+OK|", "set k old", "+OK|");
    expect(listener, "client tracking on", "+OK|", "get k", "$3|old|");
    expect(listener, "subscribe news", ">3|$9|subscribe|$4|news|:1|");
    stopLog(true);
    expect(writer, "set k new", "+OK|", "publish news changed", ":1|", "get k", "$3|new|");
    local.roundTrip();
    assertEquals(0, listener.in().available());
    stopLog(false);
    expectMore(listener, ">2|$10|invalidate|*1|$1|k|", ">3|$7|message|$4|news|$7|changed|");
  }

  @Test
  void writesOfAClosedConnectionCommit() throws Exception {
    RespSocket writer = client();
    expect(writer, "client durability async", "+OK|", "set k old", "+OK|");
    expect(client(), "get k", "$3|old|");
    stopLog(true);
    expect(writer, "set k new", "+OK|", "quit", "+OK|");
    assertEquals("", writer.rest());
    stopLog(false);
    expect(client(), "get k", "$3|new|");
  }

  /** The lease and the window outlast the test, so that its speed does not matter. */
  private void stopLog(boolean stopped) throws Exception {
    local.onLoop(
        () -> {
          local.shard().lease().setDurationMs(HOUR_MS);
          local.shard().lossWindow().setMaxLagMs(HOUR_MS);
          local.log.stop(stopped);
          return null;
        });
  }
}
