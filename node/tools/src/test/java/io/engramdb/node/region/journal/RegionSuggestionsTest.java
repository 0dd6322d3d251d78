package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Suggestions between regions. Only this module has both features. */
class RegionSuggestionsTest {
  private final RegionPair pair = new RegionPair();

  private long loggedBytes() {
    return pair.a.records.stream().mapToLong(record -> record.bytes().length()).sum();
  }

  @Test
  void concurrentEditsMergeWithoutLoggingTheValue() {
    pair.converge();
    for (int i = 0; i < 300; i++) {
      pair.a.run("FT.SUGADD k word" + i + " 1 PAYLOAD " + Integer.toHexString(i * 1_234_567));
    }
    pair.converge();
    long before = loggedBytes();
    pair.b.run("FT.SUGADD k shared 2 INCR");
    pair.b.run("FT.SUGADD k word1 7");
    pair.b.run("FT.SUGDEL k word2");
    pair.advance(5);
    pair.a.run("FT.SUGADD k shared 4 INCR");
    pair.a.run("FT.SUGDEL k word1");
    pair.converge();
    for (RegionShard shard : new RegionShard[] {pair.a, pair.b}) {
      assertEquals("shared 3", shard.run("FT.SUGGET k sha WITHSCORES"));
      assertEquals(":299", shard.run("FT.SUGLEN k"));
    }
    assertTrue(loggedBytes() - before < 2000, () -> "" + (loggedBytes() - before));
  }

  @Test
  void writesWaitForAnOlderPeer() {
    RegionShard shard = new RegionShard(RegionPair.START_MS, false);
    shard.run("FT.SUGADD k word 1");
    String dump = shard.runRaw(Args.of("DUMP", "k"));
    String payload = dump.substring(dump.indexOf('\n') + 1, dump.length() - 2);
    Args restore =
        Args.of(
            Stream.of("RESTORE", "copy", "0", payload)
                .map(word -> word.getBytes(ISO_8859_1))
                .toArray(byte[][]::new));
    shard = new RegionShard(RegionPair.START_MS, false);
    shard.peerVersion = FeatureVersion.EXTENSIONS;
    shard.switchOn(1, Set.of(2), RegionPair.SLICE);
    String refusal = " needs feature version 3 in all regions";
    assertEquals("-ERR 'ft.sugadd'" + refusal, shard.run("FT.SUGADD k word 1"));
    assertEquals("-ERR the type trietype0" + refusal, shard.run(restore));

    shard.journal.notePeer(2, FeatureVersion.LATEST.number(), 0);
    assertEquals(":1", shard.run("FT.SUGADD k word 1"));
    assertEquals("+OK", shard.run(restore));
  }
}
