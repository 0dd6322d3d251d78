package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.commands.MeteredShard.Measurement;
import io.engramdb.node.script.ScriptHost;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands work on the chunks of a long string, and need no memory for joining them. */
@NullMarked
class LongStringMemoryTest {
  /** Just below a multiple of the collector's regions. */
  private static final int LENGTH = (8 << 20) - 8192;

  @AutoClose private final ScriptHost scripts = new ScriptHost();
  private final MeteredShard shard = new MeteredShard(1 << 30, false, scripts);

  @ParameterizedTest
  @CsvSource({
    "2, DUMP noise",
    "1, DUMP zeros",
    "2, MIGRATE target 1 noise 0 1000",
    "1, MIGRATE target 1 zeros 0 1000",
    "1, DEBUG OBJECT zeros",
    "0, DEBUG DIGEST-VALUE noise",
    "0, DIGEST noise",
    "0, LCS noise short LEN",
    "8, LCS short noise LEN",
    "0, APPEND noise x",
    "0, SETRANGE noise 9000 x",
    "0, BITCOUNT noise",
    "1, BITOP XOR new noise zeros",
    "1, COPY noise new",
    "0, RENAME noise new",
    "1, GET noise",
    "1, GETSET noise x",
  })
  void commandRunsWithRoomForCopies(int copies, String request) {
    byte[] noise = new byte[LENGTH];
    new Random(1).nextBytes(noise);
    shard.call("SET", "noise", new String(noise, ISO_8859_1));
    shard.call("SETRANGE", "zeros", "" + (LENGTH - 1), "x");
    shard.call("SET", "short", "x");

    long room = (long) copies * LENGTH + LENGTH / 4;
    Measurement measured = shard.measure(List.of(request.split(" ", -1)), room);

    assertFalse(measured.reply().startsWith("-"), measured::reply);
  }

  @Test
  void lcsFindsMatchesAcrossChunks() {
    shard.call("SETRANGE", "long", "8190", "abcd");
    shard.call("SETRANGE", "long", "24575", "ef");
    shard.call("SET", "short", "abxcdef\0");

    assertEquals("abcdef", MeteredShard.bulk(shard.call("LCS", "long", "short")));
    assertEquals("abcdef", MeteredShard.bulk(shard.call("LCS", "short", "long")));
  }
}
