package io.engramdb.node.region.operations;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.commands.LateEntries;
import io.engramdb.node.engine.value.StreamEntry;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.region.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The requests that give a live stream the entries of another. Replacing the value instead would
 * reset the consumer groups, which belong to this region. They run as operations do.
 */
public final class StreamDifference {
  private static final int PAGE_ENTRIES = 256;

  /** Fewer entries at the front are deleted by their ids. */
  private static final int MIN_TRIMMED_ENTRIES = 16;

  private static final byte[] XDEL = "XDEL".getBytes(US_ASCII);
  private static final byte[] XTRIM = "XTRIM".getBytes(US_ASCII);
  private static final byte[] MAXLEN = "MAXLEN".getBytes(US_ASCII);

  private final byte[] key;
  private final StreamValue live;
  private final StreamValue wanted;
  private final List<StreamId> deleted = new ArrayList<>();
  private final List<byte[][]> insertions = new ArrayList<>();

  private StreamDifference(byte[] key, StreamValue live, StreamValue wanted) {
    this.key = key;
    this.live = live;
    this.wanted = wanted;
  }

  /** Compares all entries. */
  public static List<byte[][]> commands(byte[] key, StreamValue live, StreamValue wanted) {
    StreamDifference difference = new StreamDifference(key, live, wanted);
    StreamId from = StreamId.MIN;
    do {
      StreamId inLive = pageEnd(live, from);
      StreamId inWanted = pageEnd(wanted, from);
      StreamId to = inLive.compareTo(inWanted) < 0 ? inLive : inWanted;
      difference.compare(from, to);
      from = to.next();
    } while (!from.isZero());
    return difference.result();
  }

  /**
   * Compares only the entries that these operations name, and those that a trim has left in one of
   * the streams. Both must stem from one value, to which nothing but these operations has happened.
   */
  public static List<byte[][]> commands(
      byte[] key, StreamValue live, StreamValue wanted, Iterable<Operation> operations) {
    SortedSet<StreamId> ids = new TreeSet<>();
    for (Operation operation : operations) {
      Args request = operation.command();
      ids.addAll(LateEntries.idsNamedBy(request));
    }
    StreamId common = firstCommonId(live, wanted, ids);
    ids.addAll(live.ids(StreamId.MIN, common, Long.MAX_VALUE));
    ids.addAll(wanted.ids(StreamId.MIN, common, Long.MAX_VALUE));
    StreamDifference difference = new StreamDifference(key, live, wanted);
    ids.forEach(id -> difference.compare(id, id));
    return difference.result();
  }

  /** The first entry of both streams that no operation names, or the greatest id. */
  private static StreamId firstCommonId(StreamValue live, StreamValue wanted, Set<StreamId> named) {
    StreamId from = StreamId.MIN;
    do {
      StreamId to = pageEnd(live, from);
      for (StreamId id : live.ids(from, to, PAGE_ENTRIES)) {
        if (!named.contains(id) && wanted.contains(id)) {
          return id;
        }
      }
      from = to.next();
    } while (!from.isZero());
    return StreamId.MAX;
  }

  private static StreamId pageEnd(StreamValue stream, StreamId from) {
    List<StreamId> ids = stream.ids(from, PAGE_ENTRIES);
    return ids.size() < PAGE_ENTRIES ? StreamId.MAX : ids.getLast();
  }

  private void compare(StreamId from, StreamId to) {
    Map<StreamId, StreamEntry> present = new HashMap<>();
    StreamEntry.read(live, from, to).forEach(entry -> present.put(entry.id(), entry));
    for (StreamEntry entry : StreamEntry.read(wanted, from, to)) {
      StreamEntry other = present.get(entry.id());
      if (other != null && other.hasFieldsOf(entry)) {
        present.remove(entry.id());
      } else {
        insertions.add(LateEntries.request(key, entry.id(), entry));
      }
    }
    present.keySet().stream().sorted().forEach(deleted::add);
  }

  private List<byte[][]> result() {
    int trimmed = deletedAtFront();
    if (trimmed < deleted.size()) {
      List<byte[]> deletion = new ArrayList<>(List.of(XDEL, key));
      deleted.subList(trimmed, deleted.size()).forEach(id -> deletion.add(id.text()));
      insertions.addFirst(deletion.toArray(byte[][]::new));
    }
    if (trimmed > 0) {
      insertions.addFirst(
          new byte[][] {XTRIM, key, MAXLEN, Numbers.bytes(live.length() - trimmed)});
    }
    return insertions;
  }

  private int deletedAtFront() {
    List<StreamId> front = live.ids(StreamId.MIN, deleted.size());
    int count = 0;
    while (count < front.size() && front.get(count).equals(deleted.get(count))) {
      count++;
    }
    return count < MIN_TRIMMED_ENTRIES ? 0 : count;
  }
}
