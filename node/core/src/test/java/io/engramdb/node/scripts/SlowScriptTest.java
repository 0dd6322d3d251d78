package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.session.Connection;
import io.engramdb.node.session.Session;
import io.engramdb.node.session.SessionRegistry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What may happen while Lua code takes long, on a clock that advances with each reading. */
class SlowScriptTest {
  private static final String ONE_SECOND = " for i = 1, 128000 do end ";

  private long clockNanos;
  private int polls;
  private final ScriptHost scripts = new ScriptHost(() -> clockNanos += 1_000_000, 4 << 20);
  private final TestShard shard = new TestShard(2, 1_000_000, 1, scripts);
  private final SessionRegistry sessions = shard.sessions(scripts, () -> polls++);

  @AfterEach
  void close() {
    scripts.close();
  }

  @Test
  void aPipelineThatLeavesBackpressureDoesNotRunInsideTheScript() {
    scripts.busyAfterMs(100);
    Client author = new Client();
    Client reader = new Client();
    shard.run(Args.of("SETRANGE", "big", "5000000", "x"));
    shard.commit();

    author.send(Args.of("EVAL", ONE_SECOND + "return redis.call('incr', 'n')", "0"));
    reader.send(Args.of("GET", "big"), Args.of("INCR", "n"));
    shard.commit();

    assertEquals(":1\r\n", author.replies.toString());
    assertTrue(reader.replies.toString().endsWith("x\r\n:2\r\n"));
    assertTrue(polls > 0);
  }

  @Test
  void belowTheBusyThresholdAScriptReportsProgressButAnswersNobody() {
    scripts.busyAfterMs(20_000);
    Args script = Args.of("EVAL", ONE_SECOND + "return 1", "0");
    Client author = new Client();
    author.send(script);
    shard.commit();
    assertEquals(":1\r\n", author.replies.toString());
    assertEquals(0, polls);

    scripts.whileBusy(() -> polls++);
    shard.run(script);
    assertTrue(polls > 0);
  }

  @Test
  void aStoredLibrarySurvivesASlowReload() {
    String code =
        "#!lua name=l\n" + ONE_SECOND + "redis.register_function('f', function() return 7 end)";
    assertTrue(shard.run(Args.of("FUNCTION", "LOAD", code)).contains("timeout"));
    shard.keyspaces().scripts().putLibrary(Bytes.utf8("l"), Bytes.utf8(code));
    assertEquals(":7\r\n", shard.run(Args.of("FCALL", "f", "0")));
  }

  /** A connection whose socket takes every reply at once. */
  private final class Client implements Connection {
    private final ArrayDeque<Args> requests = new ArrayDeque<>();
    private final StringBuilder replies = new StringBuilder();
    private final Session session = sessions.open(this, "client", "server");

    void send(Args... pipeline) {
      requests.addAll(List.of(pipeline));
      resume();
    }

    @Override
    public void resume() {
      while (!requests.isEmpty() && session.submit(requests.getFirst())) {
        requests.removeFirst();
      }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      replies.append(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
    }

    @Override
    public void flush() {}

    @Override
    public long unsentBytes() {
      return 0;
    }

    @Override
    public void closeAfterFlush() {
      close();
    }

    @Override
    public void close() {
      throw new AssertionError("the server closed the connection");
    }
  }
}
