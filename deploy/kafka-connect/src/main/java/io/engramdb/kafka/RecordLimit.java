package io.engramdb.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps records within the size that the producer accepts. A task cannot see the converted record,
 * so sizes are those of the largest usual format: JSON with Base64 and the schema.
 */
final class RecordLimit {
  private static final Logger LOG = LoggerFactory.getLogger(RecordLimit.class);

  /** More than the schemas, the small fields and Kafka's framing take. */
  static final int FIXED_BYTES = 4096;

  /** Two quotes and a comma. */
  private static final int WORD_BYTES = 3;

  /** A piece may have a longer name or offset than its command. */
  private static final int PIECE_MARGIN_BYTES = 64;

  private static final int LOGGED_KEY_BYTES = 100;

  private final int maxBytes;

  RecordLimit(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Returns the converted size of an array of byte strings. */
  static long sizeOf(@Nullable List<byte[]> words) {
    long bytes = 0;
    for (byte[] word : Objects.requireNonNullElse(words, List.<byte[]>of())) {
      bytes += (word.length + 2L) / 3 * 4 + WORD_BYTES;
    }
    return bytes;
  }

  /** Returns the length of the longest byte string that takes this much when it is converted. */
  static int longestWord(long convertedBytes) {
    return (int) ((convertedBytes - WORD_BYTES) / 4 * 3);
  }

  /** Returns what a change's record has left for a value; negative if it is too large already. */
  long room(Change change) {
    byte[] key = change.key();
    long keyBytes = key == null ? 0 : 2 * sizeOf(List.of(key));
    return maxBytes - FIXED_BYTES - keyBytes - sizeOf(change.command());
  }

  /** As {@link Change#of}, but splits or omits each command that is too large for a record. */
  List<Change> changesOf(Map<String, Object> event, SlotRange range, List<SlotRange> partitions) {
    List<Change> changes = Change.of(event, range, partitions);
    if (changes.stream().allMatch(change -> room(change) >= 0)) {
      return changes;
    }
    List<byte[]> command = new ArrayList<>(Change.words(event.get("command")));
    if (Nodes.text(command.get(0)).equals("MSETNX")) {
      // It has succeeded, or there would be no event.
      command.set(0, Nodes.bytes("MSET"));
      Map<String, Object> unconditional = new HashMap<>(event);
      unconditional.put("command", command);
      return changesOf(unconditional, range, partitions);
    }
    boolean sharedCommand = changes.stream().anyMatch(change -> change.command() == null);
    List<Change> fitting = new ArrayList<>();
    for (Change change : changes) {
      List<Change> pieces = sharedCommand ? List.of() : split(change);
      fitting.addAll(pieces.isEmpty() ? List.of(omit(change)) : pieces);
    }
    return fitting;
  }

  private List<Change> split(Change change) {
    if (room(change) >= 0) {
      return List.of(change);
    }
    List<byte[]> command = Objects.requireNonNull(change.command());
    long commandBytes = room(change) + sizeOf(command) - PIECE_MARGIN_BYTES;
    List<Change> pieces = new ArrayList<>();
    // Each piece repeats the key, so a very long one would multiply the data.
    if (commandBytes >= maxBytes / 2) {
      for (List<byte[]> piece : CommandSplitter.split(command, commandBytes)) {
        pieces.add(change.asPiece(pieces.size(), piece));
      }
    }
    return Collections.unmodifiableList(pieces);
  }

  private Change omit(Change change) {
    byte[] key = Objects.requireNonNull(change.key());
    LOG.warn(
        "Event {} of the key \"{}\" does not fit into {}={}, and is marked as omitted",
        change.id(),
        new String(key, 0, Math.min(key.length, LOGGED_KEY_BYTES), UTF_8)
            .replaceAll("\\p{Cntrl}", "?"),
        SourceConfig.RECORD_MAX_BYTES,
        maxBytes);
    Change reset = change.asOmitted(key);
    return room(reset) >= 0 ? reset : change.asOmitted(null);
  }
}
