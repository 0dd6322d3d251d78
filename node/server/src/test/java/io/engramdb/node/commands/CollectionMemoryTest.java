package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.commands.MemorySample.Scale;
import io.engramdb.node.commands.MeteredShard.Measurement;
import io.engramdb.node.script.ScriptHost;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A command on a packed collection requests what it retains: the growth of the data, its reply and
 * its effect. The garbage that its {@link MemorySample} declares could hide a shortfall of those.
 */
@NullMarked
class CollectionMemoryTest {
  private static final int ELEMENTS = 40_000;

  /** The budget is asked once per this many bytes. */
  private static final int SLACK_BYTES = 256 << 10;

  private static final String HASH = "HSET k [ e# e# ] ; ";
  private static final String EXPIRING = "HSETEX k EX 9999 FIELDS $n [ e# e# ]";
  private static final String SORTED = "ZADD k [ # e# ] ; ";

  @AutoClose private final ScriptHost scripts = new ScriptHost();

  @ParameterizedTest
  @ValueSource(
      strings = {
        HASH + "HEXPIRE k 100 FIELDS $n [ e# ]",
        HASH + "HGETEX k EX 100 FIELDS $n [ e# ]",
        HASH + "HGETDEL k FIELDS $n [ e# ]",
        "HSET k [ # e# ] ; HGETEX k EX 100 FIELDS $n [ # ]",
        EXPIRING,
        EXPIRING + " ; HPERSIST k FIELDS $n [ e# ]",
        EXPIRING + " ; DUMP k",
        EXPIRING + " ; DUMP k ; RESTORE new 0 $r",
        SORTED + "ZINTERSTORE new 1 k AGGREGATE COUNT",
        SORTED + "ZREMRANGEBYRANK k 1 -1",
      })
  void requestCoversWhatRemains(String template) {
    check(template, "");
    check(template, "x".repeat(80));
  }

  private void check(String template, String padding) {
    MeteredShard shard = new MeteredShard(1 << 30, false, scripts);
    List<String> elements = IntStream.range(0, ELEMENTS).mapToObj(i -> i + padding).toList();
    String reply = "";
    for (List<String> request : new Scale("", elements, "").requests(template)) {
      if (request.contains("$r")) {
        request.set(request.indexOf("$r"), MeteredShard.bulk(reply));
      }
      shard.loggedBytes = 0;
      Measurement measured = shard.measure(request, Long.MAX_VALUE);
      reply = measured.reply();
      assertFalse(reply.startsWith("-"), reply);
      long retained = Math.max(0, measured.grown()) + reply.length() + shard.loggedBytes;
      assertTrue(
          retained <= measured.requested() + SLACK_BYTES,
          "%s retains %s bytes and requests %s"
              .formatted(request.getFirst(), retained, measured.requested()));
    }
  }
}
