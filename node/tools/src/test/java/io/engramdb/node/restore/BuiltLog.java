package io.engramdb.node.restore;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.config.StorageNames;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.rdb.SavedStates;
import io.engramdb.node.shard.EffectCodec;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.snapshot.archive.SegmentBuilder;
import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.txlog.api.RecordKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** The archive of a shard, written record by record. */
@NullMarked
final class BuiltLog {
  private static final UUID INCARNATION = new UUID(1, 1);
  private static final int HEADER_BYTES = 18;
  private static final int FIRST_PART = 1;
  private static final int LAST_PART = 2;

  /** A change of the transactions, in the records between two indexes. */
  record Entry(long firstIndex, long lastIndex, Change change) {}

  final String id;
  final SnapshotStore store;
  final List<Entry> entries = new ArrayList<>();
  long lastIndex;

  private SegmentBuilder segment;

  BuiltLog(int number, SnapshotStore store) {
    this.store = store;
    id = Integer.toString(number).repeat(40);
    segment = SegmentBuilder.behind(StorageNames.uuidOf(id), INCARNATION, 0, -1, 0, 0, 0);
  }

  /** Appends a change and commands such as "INCR a", split into so many records. */
  long append(long timeMs, int parts, Change change, String... commands) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    writeEffect(
        out,
        List.of(ascii(StateChange.EFFECT), ascii(TransactionRecords.NAME), change.toByteArray()));
    for (String command : commands) {
      writeEffect(out, Arrays.stream(command.split(" ")).map(BuiltLog::ascii).toList());
    }
    byte[] body = out.toByteArray();
    entries.add(new Entry(lastIndex + 1, lastIndex + parts, change));
    for (int part = 0; part < parts; part++) {
      int from = body.length * part / parts;
      int length = body.length * (part + 1) / parts - from;
      boolean last = part == parts - 1;
      ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + length);
      record.put((byte) 2).put((byte) ((part == 0 ? FIRST_PART : 0) | (last ? LAST_PART : 0)));
      record.putInt(last ? 1 + commands.length : 0).putLong(timeMs).putInt(0);
      record.put(body, from, length);
      int checksum = EffectCodec.checksum(segment.checksum(), record.array(), record.capacity());
      record.putInt(HEADER_BYTES - Integer.BYTES, checksum);
      segment.data(RecordKind.DATA.code(), 1, ++lastIndex, timeMs, checksum, record.array());
    }
    return lastIndex;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }

  private static void writeEffect(ByteArrayOutputStream out, List<byte[]> words) {
    out.write(0);
    out.write(words.size());
    for (byte[] word : words) {
      int rest = word.length;
      for (; rest > 0x7F; rest >>>= 7) {
        out.write(rest | 0x80);
      }
      out.write(rest);
      out.writeBytes(word);
    }
  }

  /** Appends a control record, which no segment holds. */
  void skipIndex() {
    lastIndex++;
  }

  /** Uploads the records so far, and states that the archive is complete up to a time. */
  void archive(long coveredMs) throws IOException {
    skipIndex();
    segment.covered(coveredMs);
    var ended = segment.end(lastIndex);
    store.archive().put(ended);
    segment = SegmentBuilder.after(ended.head());
  }

  /** How many entries are complete at an index. */
  long entriesUpTo(long index) {
    return entries.stream().filter(each -> each.lastIndex <= index).count();
  }

  TransactionRecords stateAt(long index) {
    TransactionRecords state = new TransactionRecords();
    entries.stream().limit(entriesUpTo(index)).forEach(each -> state.add(each.change));
    return state;
  }

  /** Publishes a snapshot that has only the transactions, so it can be aligned but not loaded. */
  void snapshot(long timeMs) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(file, RdbVersion.REDIS_7_2, false);
    writer.header(writer.version());
    SavedStates.write(TransactionRecords.NAME, stateAt(lastIndex).saveRows(), writer);
    writer.end();
    CRC32C sum = new CRC32C();
    sum.update(file.toByteArray());
    SnapshotManifest manifest =
        new SnapshotManifest(
            StorageNames.uuidOf(id),
            INCARNATION,
            1,
            lastIndex,
            timeMs,
            0,
            0,
            250,
            0,
            "0",
            file.size(),
            (int) sum.getValue(),
            RdbVersion.REDIS_7_2,
            timeMs);
    store.publishVerified(SnapshotSeries.AUTOMATIC, manifest, Content.of(file.toByteArray()));
  }
}
