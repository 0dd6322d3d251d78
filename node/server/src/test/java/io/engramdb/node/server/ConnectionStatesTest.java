package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Applies each event to a connection in each state, on Engram and on Redis, and compares. */
@NullMarked
@Timeout(120)
@SharedFixture
@Tag("cluster")
class ConnectionStatesTest {

  /** The requests that lead to a state, and what CLIENT LIST shows once it is reached. */
  enum State {
    IDLE("PING", "cmd=ping"),
    PARTIAL_REQUEST("PING\r\n*3\r\n$3\r\nSET\r\n$7\r\nwritten", "cmd=ping"),
    BLPOP("BLPOP list 0", "flags=b"),
    BRPOP_AFTER_WRITE("SET written 1\r\nBRPOP list 100", "flags=b"),
    BLMOVE("BLMOVE list written LEFT LEFT 0", "flags=b"),
    BRPOPLPUSH("BRPOPLPUSH list written 0", "flags=b"),
    BLMPOP("BLMPOP 0 1 list LEFT", "flags=b"),
    BZPOPMIN("BZPOPMIN zset 0", "flags=b"),
    BZPOPMAX("BZPOPMAX zset 0", "flags=b"),
    BZMPOP("BZMPOP 0 1 zset MIN", "flags=b"),
    XREAD("XREAD BLOCK 0 STREAMS stream $", "flags=b"),
    XREADGROUP("XREADGROUP GROUP group worker BLOCK 0 STREAMS stream >", "flags=b"),
    WAIT("WAIT 5 0", "flags=b"),
    SUBSCRIBE("SUBSCRIBE news", "flags=P"),
    PSUBSCRIBE("PSUBSCRIBE n*", "flags=P"),
    SSUBSCRIBE("SSUBSCRIBE news", "flags=P"),
    UNSUBSCRIBED("SUBSCRIBE news\r\nUNSUBSCRIBE", "cmd=unsubscribe"),
    TRACKING("CLIENT TRACKING on", "flags=t"),
    MONITOR("MONITOR", "flags=O"),
    MULTI("MULTI\r\nSET written 1", "multi=1"),
    BACKPRESSURE("GET large\r\n".repeat(16), "events=rw"),
    PAUSED("SET written 1", "flags=b");

    final String requests;
    final String mark;

    State(String requests, String mark) {
      this.requests = requests;
      this.mark = mark;
    }
  }

  enum Event {
    CLOSE,
    COMMAND_THEN_CLOSE,
    HALF_CLOSE,
    FURTHER_COMMAND,
    PROTOCOL_ERROR,
    KILL
  }

  private record Client(RespSocket socket, String id) {}

  @TempDir private static Path directory;
  private static LoneNode engram;
  private static ReferenceServer redis;

  @BeforeAll
  static void start() throws Exception {
    engram = new LoneNode(directory.resolve("engram"));
    redis = ReferenceServer.redis(directory);
    for (int port : List.of(engram.port, redis.port)) {
      assertEquals(":1000001|", ask(port, "SETRANGE large 1000000 x"));
    }
  }

  @AfterAll
  static void stop() throws Exception {
    redis.close();
    engram.close();
  }

  @ParameterizedTest
  @EnumSource
  void eventsHaveTheSameOutcome(State state) throws Exception {
    for (Event event : Event.values()) {
      assertEquals(
          observe(redis.port, state, event),
          observe(engram.port, state, event),
          state + " " + event);
    }
  }

  @Test
  @Tag("long")
  void timeoutSparesTheSameClients() throws Exception {
    List<State> expected = survivorsOfTimeout(redis.port);
    assertTrue(expected.contains(State.SUBSCRIBE) && !expected.contains(State.IDLE));
    assertEquals(expected, survivorsOfTimeout(engram.port));
  }

  /** What the client receives, and what is left of the jobs afterwards. */
  private static List<String> observe(int port, State state, Event event) throws Exception {
    try (RespSocket control = new RespSocket(port)) {
      prepare(control);
      Client client = enter(port, control, state);
      String received = apply(event, client, control);
      client.socket().close();
      Eventually.holds(state + " ends by " + event, () -> !isConnected(control, client));
      if (event != Event.FURTHER_COMMAND && event != Event.PROTOCOL_ERROR) {
        release(control, client);
        // How much of the pending output leaves before the end is a matter of timing.
        received = state == State.BACKPRESSURE ? "" : received;
      }
      return List.of(
          received.length() > 100_000 && state != State.MONITOR
              ? "hash " + received.hashCode()
              : received.replaceAll("\\+\\d+\\.\\d+ .*\r\n", ""),
          control.ask("LLEN list"),
          control.ask("ZCARD zset"),
          control.ask("XPENDING stream group"),
          control.ask("EXISTS written"),
          control.ask("PUBLISH news item"));
    }
  }

  private static String apply(Event event, Client client, RespSocket control) throws IOException {
    RespSocket socket = client.socket();
    switch (event) {
      case CLOSE, COMMAND_THEN_CLOSE -> {
        socket.send(event == Event.CLOSE ? "" : "PING\r\n");
        return "";
      }
      case HALF_CLOSE -> socket.halfClose();
      case FURTHER_COMMAND, PROTOCOL_ERROR -> {
        socket.send(event == Event.PROTOCOL_ERROR ? "*x\r\n" : "PING\r\nQUIT\r\n");
        release(control, client);
      }
      case KILL -> {
        // Waits for the commit of the client's write, so that its reply has left.
        control.ask("DBSIZE");
        assertEquals(":1|", control.ask("CLIENT KILL ID " + client.id()));
      }
    }
    return socket.rest();
  }

  private static List<State> survivorsOfTimeout(int port) throws Exception {
    Map<State, Client> clients = new EnumMap<>(State.class);
    try (RespSocket control = new RespSocket(port)) {
      prepare(control);
      for (State state : State.values()) {
        clients.put(state, enter(port, control, state));
      }
      control.ask("CONFIG SET timeout 1");
      assertEquals("", control.rest());
    }
    // A second period: by its end every client has been idle for longer than the timeout.
    try (RespSocket canary = new RespSocket(port)) {
      assertEquals("", canary.rest());
    }
    List<State> survivors = new ArrayList<>();
    try (RespSocket control = new RespSocket(port)) {
      control.ask("CONFIG SET timeout 0");
      for (var entry : clients.entrySet()) {
        if (control.ask("CLIENT KILL ID " + entry.getValue().id()).equals(":1|")) {
          survivors.add(entry.getKey());
        }
        entry.getValue().socket().close();
      }
      control.ask("CLIENT UNPAUSE");
    }
    return survivors;
  }

  private static void prepare(RespSocket control) throws IOException {
    control.ask("DEL list zset stream written");
    assertEquals("+OK|", control.ask("XGROUP CREATE stream group $ MKSTREAM"));
  }

  private static Client enter(int port, RespSocket control, State state) throws Exception {
    RespSocket socket = new RespSocket(port);
    String id = socket.ask("CLIENT ID").replaceAll("\\D", "");
    if (state == State.PAUSED) {
      control.ask("CLIENT PAUSE 100000 WRITE");
    }
    socket.send(state.requests + "\r\n");
    Eventually.holds(
        "state " + state, () -> control.ask("CLIENT LIST ID " + id).contains(state.mark));
    return new Client(socket, id);
  }

  /** Provides whatever the client may be waiting for. */
  private static void release(RespSocket control, Client client) throws IOException {
    control.ask("CLIENT UNPAUSE");
    control.ask("RPUSH list job");
    control.ask("ZADD zset 1 job");
    control.ask("XADD stream 1-1 name job");
    control.ask("CLIENT UNBLOCK " + client.id());
  }

  private static boolean isConnected(RespSocket control, Client client) throws IOException {
    return control.ask("CLIENT LIST ID " + client.id()).contains("id=");
  }

  private static String ask(int port, String request) throws IOException {
    try (RespSocket socket = new RespSocket(port)) {
      return socket.ask(request);
    }
  }
}
