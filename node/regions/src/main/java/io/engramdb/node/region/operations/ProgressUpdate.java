package io.engramdb.node.region.operations;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.commands.RemoteProgress;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RemoteProgress} operation with marks. Each mark has 8 bytes of time, 4 of counter and 4
 * of region.
 *
 * @param marks by region, the stamp up to which the sender had its operations on the stream
 */
public record ProgressUpdate(Operation operation, StreamId last, Map<Integer, Stamp> marks) {
  private static final int MARK_BYTES = Long.BYTES + 2 * Integer.BYTES;

  static Args request(
      byte[] key, Bytes group, AcknowledgedEntries entries, String mode, List<Stamp> marks) {
    ByteBuffer encoded = ByteBuffer.allocate(MARK_BYTES * marks.size());
    for (Stamp mark : marks) {
      encoded.putLong(mark.logTime()).putInt(mark.counter()).putInt(mark.region());
    }
    List<byte[]> words = new ArrayList<>(List.of(word("xgroup"), word("SETID"), key));
    words.addAll(List.of(group.array(), entries.last().text(), word(mode), encoded.array()));
    entries.open().forEach(id -> words.add(id.text()));
    return Args.of(words.toArray(byte[][]::new));
  }

  /** Returns null for the other group updates. */
  public static @Nullable ProgressUpdate of(Operation operation) {
    Args request = operation.command();
    if (request.count() <= RemoteProgress.MARKS_WORD) {
      return null;
    }
    Map<Integer, Stamp> marks = new HashMap<>();
    ByteBuffer encoded = ByteBuffer.wrap(request.copy(RemoteProgress.MARKS_WORD));
    try {
      while (encoded.remaining() >= MARK_BYTES) {
        Stamp mark = new Stamp(encoded.getLong(), encoded.getInt(), encoded.getInt());
        marks.put(mark.region(), mark);
      }
      marks.put(operation.stamp().region(), operation.stamp());
      return new ProgressUpdate(operation, RemoteProgress.idOf(request), marks);
    } catch (IllegalArgumentException | CommandError malformed) {
      // Like any operation that fails, it acknowledges nothing.
      return new ProgressUpdate(operation, StreamId.MIN, Map.of());
    }
  }

  public boolean createsGroup() {
    return operation.command().is(RemoteProgress.MODE_WORD, RemoteProgress.CREATING);
  }

  /** The request that acknowledges no entry after the limit. */
  public Args limitedTo(StreamId limit, boolean createsGroup) {
    Args request = operation.command();
    byte[][] words =
        IntStream.range(0, request.count()).mapToObj(request::copy).toArray(byte[][]::new);
    words[RemoteProgress.ID_WORD] = StreamId.min(last, limit).text();
    words[RemoteProgress.MODE_WORD] =
        word(createsGroup ? RemoteProgress.CREATING : RemoteProgress.REPEATED);
    return Args.of(words);
  }

  private static byte[] word(String text) {
    return text.getBytes(US_ASCII);
  }
}
