package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.operations.ReceivedWrites;
import io.engramdb.node.region.operations.StreamDifference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Streams that several regions write and consume. */
@NullMarked
class LateEntriesTest {
  private static final byte[] KEY = {'s'};
  private static final Pattern ID = Pattern.compile("\\d+-\\d+");

  private final RecordingRegion east = new RecordingRegion(1, 1000);
  private final RecordingRegion west = new RecordingRegion(10, 1000);

  private static String ids(RecordingRegion region, String request) {
    return ID.matcher(region.ask(request)).results().map(MatchResult::group).toList().toString();
  }

  private static StreamValue stream(RecordingRegion region) {
    return (StreamValue)
        Objects.requireNonNull(region.shard.keyspaces().database(0).inspect(KEY)).value();
  }

  private void publishGroups(long stableMs) {
    ReceivedWrites received =
        new ReceivedWrites() {
          @Override
          public Stamp stableTime() {
            return new Stamp(stableMs, 0, 0);
          }

          @Override
          public boolean isStale(int database, byte[] key) {
            return false;
          }

          @Override
          public List<Stamp> marks(byte[] key) {
            return List.of();
          }
        };
    east.recorder.groups().publish(received, 0);
  }

  @Test
  void generatedSequenceNumbersIdentifyTheRegion() {
    assertEquals("[5-2]", ids(west, "XADD s 5-* f v"));
    assertEquals("[5-10]", ids(west, "XADD s 5-* f v"));
    assertEquals("[1000-2]", ids(west, "XADD s * f v"));
    assertEquals("[1000-10]", ids(west, "XADD s * f v"));
    west.ask("XADD s 1000-18446744073709551613 f v");
    assertTrue(west.ask("XADD s 1000-* f v").contains("equal or smaller"));
    assertEquals("[1001-2]", ids(west, "XADD s * f v"));
    west.ask("XADD s 18446744073709551615-18446744073709551613 f v");
    assertTrue(west.ask("XADD s * f v").contains("exhausted"));
  }

  @Test
  void entriesMayArriveInAnyOrder() {
    Random random = new Random(1);
    for (int i = 0; i < 600; i++) {
      east.ask("XADD s * " + (random.nextInt(4) == 0 ? "g 1 h " : "f ") + i);
      east.shard.advance(random.nextInt(2));
    }
    List<Operation> operations = new ArrayList<>(east.take());
    Collections.shuffle(operations, random);
    west.shard.limits().streamBlockEntries = 10;
    west.apply(operations);
    assertEquals(List.of(), west.apply(operations));
    assertEquals(east.data(0), west.data(0));
    assertTrue(stream(west).blockCount() <= 120, "blocks are at least half full");
    west.checkReplica();
  }

  @Test
  void aGroupThatHasPassedALateEntryDeliversItFirstAndOnce() {
    east.ask("XGROUP CREATE s g 0 MKSTREAM");
    east.ask("XADD s 9-1 f v");
    east.ask("XREADGROUP GROUP g c STREAMS s >");
    east.ask("XADD s 10-1 f v");
    for (int ms = 1; ms <= 4; ms++) {
      west.ask("XADD s " + ms + "-* f v");
    }
    assertEquals("XADD s UNREAD 1-2 f v", east.apply(west.take()).getFirst());
    east.ask("XDEL s 1-2");
    assertEquals("[2-2]", ids(east, "XREADGROUP GROUP g c COUNT 1 STREAMS s >"));
    assertEquals("[3-2]", ids(east, "XREADGROUP GROUP g c COUNT 1 NOACK STREAMS s >"));
    assertEquals("[4-2, 10-1]", ids(east, "XREADGROUP GROUP g c STREAMS s >"));
    assertEquals("[]", ids(east, "XREADGROUP GROUP g c STREAMS s >"));
    assertEquals("[2-2, 4-2, 9-1, 10-1]", ids(east, "XPENDING s g - + 10"));
    east.checkReplica();
  }

  @Test
  void anOlderRegionGetsTheStableAcknowledgedPrefix() {
    east.groupVersion = FeatureVersion.EXTENSIONS;
    east.ask("XGROUP CREATE s g 0 MKSTREAM");
    for (int ms = 1; ms <= 5; ms++) {
      east.ask("XADD s " + ms + "-* f v");
    }
    east.ask("XREADGROUP GROUP g c STREAMS s >");
    east.ask("XACK s g 1-1 2-1 3-1 5-1");
    publishGroups(2);
    west.apply(east.take());
    assertEquals("[2-1]", ids(west, "XREADGROUP GROUP g d COUNT 1 STREAMS s >"));
    publishGroups(2);
    assertEquals(List.of(), east.take());

    publishGroups(1000);
    west.apply(east.take());
    assertEquals("[]", ids(west, "XPENDING s g - + 10"));
    assertEquals("[4-1, 5-1]", ids(west, "XREADGROUP GROUP g d STREAMS s >"));
    publishGroups(1001);
    assertEquals(List.of(), east.take());

    east.ask("XGROUP DESTROY s g");
    publishGroups(1002);
    assertEquals(List.of("XGROUP DESTROY s g"), west.apply(east.take()));
    west.checkReplica();
  }

  @Test
  void aDifferenceChangesTheEntriesAndKeepsTheGroups() {
    Random random = new Random(2);
    for (int ms = 1; ms <= 700; ms++) {
      for (RecordingRegion region : List.of(east, west)) {
        if (random.nextInt(8) > 0) {
          region.ask("XADD s " + ms + "-1 f " + (random.nextInt(20) == 0 ? "other" : "v"));
        }
      }
    }
    east.ask("XGROUP CREATE s g $");
    List<Operation> operations = new ArrayList<>(east.take());
    operations.addAll(west.take());
    List<byte[][]> whole = StreamDifference.commands(KEY, stream(east), stream(west));
    List<byte[][]> named = StreamDifference.commands(KEY, stream(east), stream(west), operations);
    assertEquals(
        whole.stream().map(words -> RecordingRegion.texts(List.of(words))).toList(),
        named.stream().map(words -> RecordingRegion.texts(List.of(words))).toList());
    east.run(whole);
    assertEquals(west.data(0), east.data(0));
    assertEquals(1, stream(east).groups().size());
    assertEquals(List.of(), StreamDifference.commands(KEY, stream(east), stream(west)));
    east.checkReplica();
  }
}
