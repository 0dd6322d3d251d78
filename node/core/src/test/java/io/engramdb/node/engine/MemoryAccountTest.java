package io.engramdb.node.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamConsumer;
import io.engramdb.node.engine.value.StreamFields;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

/** What is accounted for data is what they take on the heap, as the virtual machine counts it. */
public class MemoryAccountTest {

  /** A class of the histogram: number, instances, bytes, name. */
  private static final Pattern LINE =
      Pattern.compile("^ *\\d+: +\\d+ +(\\d+) +(.+)$", Pattern.MULTILINE);

  /** Bytes that the virtual machine and the test use meanwhile. */
  private static final long NOISE_BYTES = 300_000;

  private static final double TOLERANCE = 0.02;
  private static final long FAR_AWAY_MS = 10_000_000_000_000L;

  private final ValueLimits limits = new ValueLimits();

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static ByteRange range(String text) {
    return ByteRange.of(bytes(text));
  }

  /**
   * Bytes of all objects that are alive. What fills the rest of the collector's regions behind
   * large arrays is none of them.
   */
  public static long liveBytes() {
    try {
      Object text =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "gcClassHistogram",
                  new Object[] {new String[0]},
                  new String[] {String[].class.getName()});
      Matcher line = LINE.matcher((String) text);
      long bytes = 0;
      while (line.find()) {
        bytes += line.group(2).contains("Filler") ? 0 : Long.parseLong(line.group(1));
      }
      assertTrue(bytes > 0, () -> "no classes in " + text);
      return bytes;
    } catch (JMException e) {
      throw new AssertionError(e);
    }
  }

  private void isAccounted(String what, int keys, boolean expiring, IntFunction<Value> value) {
    long before = liveBytes();
    Keyspaces keyspaces = new Keyspaces(1, null);
    keyspaces.beginCommand(0, ExpiryMode.PRIMARY, true);
    Keyspace database = keyspaces.database(0);
    long emptyBytes = keyspaces.usedBytes() + keyspaces.spareBytes();
    for (int i = 0; i < keys; i++) {
      byte[] key = bytes(String.format("key:%012d", i));
      Entry entry = database.add(key, 0, key.length, value.apply(i));
      if (expiring) {
        database.expireAt(entry, FAR_AWAY_MS - i);
      }
    }
    keyspaces.endCommand();
    while (database.rehash(1000)) {}
    long real = liveBytes() - before;
    long accounted = keyspaces.usedBytes() + keyspaces.spareBytes() - emptyBytes;
    System.out.printf(
        "%s: %,d keys, real %.1f, accounted %.1f bytes each%n",
        what, keys, (double) real / keys, (double) accounted / keys);
    // With small regions, up to two tables have regions of their own; the histogram omits the
    // waste.
    long waste = 2 * (HeapCost.ofTable(1 << 20) - (1 << 20));
    assertEquals(real + waste / 2.0, accounted, real * TOLERANCE + NOISE_BYTES + waste / 2.0, what);
    // The data have to live until here.
    assertEquals(keys, database.size());
  }

  private HashValue hash(int fields, int valueBytes) {
    HashValue hash = new HashValue();
    for (int i = 0; i < fields; i++) {
      hash.put(range("field-" + i), range("v".repeat(valueBytes)), limits);
    }
    return hash;
  }

  private HashValue overwritten(HashValue hash) {
    for (int i = hash.size() - 1; i >= 0; i--) {
      if (i % 3 == 0) {
        hash.remove(range("field-" + i));
      } else {
        hash.put(range("field-" + i), range("v".repeat(i % 300)), limits);
      }
    }
    return hash;
  }

  private HashValue expiringHash(int fields) {
    HashValue hash = hash(fields, 10);
    for (int i = 0; i < fields; i++) {
      hash.expireAt(range("field-" + i), FAR_AWAY_MS - i);
    }
    return hash;
  }

  private SetValue set(int members, boolean integers) {
    SetValue set = SetValue.of(integers, members, limits);
    for (int i = 0; i < members; i++) {
      set.add(range(integers ? "" + i : "member-" + i), limits);
    }
    return set;
  }

  private SortedSetValue sortedSet(int members) {
    SortedSetValue set = new SortedSetValue();
    for (int i = 0; i < members; i++) {
      byte[] member = bytes("member-" + i);
      set.add(member, 0, member.length, i * 0.5, limits);
    }
    return set;
  }

  private ListValue list(int items) {
    ListValue list = new ListValue();
    for (int i = 0; i < items; i++) {
      ByteRange item = range("item-----------" + i + "---------");
      list.growing(item.length(), 1, limits);
      list.pushTail(item, limits);
    }
    return list;
  }

  private StreamValue stream(int entries, int valueBytes) {
    StreamValue stream = new StreamValue();
    StreamFields fields =
        new StreamFields() {
          @Override
          public int pairs() {
            return 1;
          }

          @Override
          public ByteRange word(int index) {
            return range(index == 0 ? "field" : "v".repeat(valueBytes));
          }
        };
    for (int i = 1; i <= entries; i++) {
      stream.append(new StreamId(i, 0), fields, limits);
    }
    return stream;
  }

  private StreamValue streamOfProducers(int producers, int messages) {
    StreamValue stream = stream(1, 10);
    for (int i = 0; i < producers * messages; i++) {
      stream
          .ownMessages()
          .remember(range("producer" + i % producers), range("message" + i), new StreamId(1, i));
    }
    return stream;
  }

  private StreamValue pendingStream(int entries) {
    StreamValue stream = stream(1, 10);
    StreamGroup group = stream.addGroup(Bytes.utf8("group"), StreamId.MIN, 0);
    StreamConsumer consumer = group.addConsumer(Bytes.utf8("consumer"), 0);
    group.rememberTurns();
    for (int i = 0; i < 2 * entries; i++) {
      StreamId id = new StreamId(i, 0);
      PendingEntry pending = group.assign(id, null, consumer, i, 1);
      if (i % 20 == 0) {
        group.release(id, pending, 1);
      }
    }
    // Indexes are as full as after a while: others were acknowledged in between.
    for (int i = 1; i < 2 * entries; i += 2) {
      PendingEntry pending = group.pending(new StreamId(i, 0));
      if (pending != null) {
        group.acknowledge(pending);
      }
    }
    return stream;
  }

  @Test
  void streamsAreAccounted() {
    isAccounted("streams of an entry", 40_000, false, i -> stream(1, 10));
    isAccounted("a stream of 200,000 entries", 1, false, i -> stream(200_000, 50));
    isAccounted("streams of a producer", 20_000, false, i -> streamOfProducers(1, 3));
    isAccounted("a stream of 500 producers", 1, false, i -> streamOfProducers(500, 100));
    isAccounted("a stream with 200,000 pending entries", 1, false, i -> pendingStream(200_000));
  }

  @Test
  void stringsAreAccounted() {
    byte[] content = bytes("x".repeat(64));
    isAccounted("strings", 80_000, false, i -> new StringValue(content, 0, content.length));
    isAccounted("strings that expire", 80_000, true, i -> StringValue.ofLong(i));
    isAccounted("strings of 10 kB", 1000, false, i -> StringValue.zeros(10_000));
    isAccounted("strings in chunks", 200, false, i -> StringValue.zeros(17_000 + 1001 * i));
  }

  @Test
  void hashesAreAccounted() {
    isAccounted("hashes of 5 fields", 80_000, false, i -> hash(5, 5));
    isAccounted("hashes of 100 fields", 5000, false, i -> hash(100, 10));
    isAccounted("hashes of 300 fields", 500, false, i -> hash(300, 10));
    isAccounted("hashes of 5 fields that expire", 20_000, false, i -> expiringHash(5));
    isAccounted("a hash of 50,000 fields that expire", 1, false, i -> expiringHash(50_000));
    isAccounted("hashes of 3 long values", 20_000, false, i -> hash(3, i % 2 == 0 ? 100 : 300));
    isAccounted("hashes with changed values", 200, false, i -> overwritten(hash(600, 100)));
    isAccounted("a hash of 200,000 fields", 1, false, i -> hash(200_000, 10));
  }

  @Test
  void setsAreAccounted() {
    isAccounted("sets of 10 integers", 80_000, false, i -> set(10, true));
    isAccounted("sets of 10 members", 40_000, false, i -> set(10, false));
    isAccounted("a set of 200,000 members", 1, false, i -> set(200_000, false));
  }

  @Test
  void sortedSetsAreAccounted() {
    isAccounted("sorted sets of 10 members", 40_000, false, i -> sortedSet(10));
    isAccounted("sorted sets of 200 members", 2000, false, i -> sortedSet(200));
    isAccounted("a sorted set of 200,000 members", 1, false, i -> sortedSet(200_000));
  }

  @Test
  void listsAreAccounted() {
    isAccounted("lists of 5 items", 40_000, false, i -> list(5));
    isAccounted("a list of 300,000 items", 1, false, i -> list(300_000));
  }
}
