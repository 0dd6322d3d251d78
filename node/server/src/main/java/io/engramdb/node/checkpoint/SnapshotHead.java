package io.engramdb.node.checkpoint;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.base.UnsupportedFeatureVersionException;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.rdb.SavedStates;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotUpload;
import io.engramdb.snapshot.time.LogTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * What a snapshot must say beside its keys, so that a shard can go on behind it; stands as remarks
 * at the beginning of the RDB file, in names that other servers ignore.
 *
 * @param genesis identity of the history, and its lease duration
 * @param term of the newest log entry that the snapshot contains
 * @param index of that entry
 * @param logTime shard time of the newest DATA record in it
 * @param records DATA records that made it
 * @param runningChecksum over them
 */
public record SnapshotHead(
    Genesis genesis, long term, long index, long logTime, long records, int runningChecksum) {

  private static final String PREFIX = "engram-";
  private static final String SEED_SLOTS = "seed-slots";
  private static final String TIME = "time-ms";

  /** The head of which a manifest tells. */
  static SnapshotHead of(SnapshotManifest manifest) {
    return new SnapshotHead(
        new Genesis(manifest.incarnation(), manifest.leaseMs()),
        manifest.term(),
        manifest.index(),
        manifest.logTime(),
        manifest.records(),
        manifest.runningChecksum());
  }

  /**
   * What makes a file with this head, these keys and these bytes a snapshot.
   *
   * @param rdbVersion of the file
   */
  SnapshotManifest manifest(
      UUID shard, RdbDigest keys, SnapshotUpload file, int rdbVersion, long nowMs) {
    return new SnapshotManifest(
        shard,
        genesis.incarnation(),
        term,
        index,
        logTime,
        records,
        runningChecksum,
        genesis.leaseDurationMs(),
        keys.keys(),
        keys.value(),
        file.sizeBytes(),
        file.crc32c(),
        rdbVersion,
        nowMs);
  }

  void say(RdbVisitor to) throws IOException {
    remark(to, "incarnation", genesis.incarnation().toString());
    remark(to, "lease-ms", Long.toString(genesis.leaseDurationMs()));
    remark(to, "term", Long.toString(term));
    remark(to, "index", Long.toString(index));
    sayTime(logTime, to);
    remark(to, "records", Long.toString(records));
    remark(to, "running-checksum", Integer.toHexString(runningChecksum));
  }

  /** Says of which moment the keys are. */
  public static void sayTime(long logTime, RdbVisitor to) throws IOException {
    remark(to, TIME, Long.toString(logTime));
  }

  /** Says which slots the shard has, if the log has said so. */
  public static void saySlots(ShardSlots slots, RdbVisitor to) throws IOException {
    SavedStates.write(slots.name(), slots.saveRows(), to);
  }

  /** Records which slots a seed covers. Only a restore reads this; a node logs its own slots. */
  static void writeSeedSlots(SlotSet slots, RdbVisitor to) throws IOException {
    remark(to, SEED_SLOTS, String.join(" ", ShardSlots.words(slots, null, null, false)));
  }

  private static void remark(RdbVisitor to, String name, String value) throws IOException {
    to.aux(
        (PREFIX + name).getBytes(StandardCharsets.US_ASCII),
        value.getBytes(StandardCharsets.US_ASCII));
  }

  /** Collects the remarks of a file that is being read. */
  static final class Reader {
    private final Map<String, String> remarks = new HashMap<>();
    private final SavedStates states = new SavedStates();
    private FeatureVersion featureVersion = FeatureVersion.INITIAL;

    void aux(byte[] name, byte[] value) throws UnsupportedFeatureVersionException {
      if (SnapshotVersion.read(name, value) instanceof FeatureVersion stated) {
        featureVersion = stated;
        return;
      }
      String text = new String(name, StandardCharsets.US_ASCII);
      if (!states.add(name, value) && text.startsWith(PREFIX)) {
        remarks.put(text.substring(PREFIX.length()), new String(value, StandardCharsets.US_ASCII));
      }
    }

    FeatureVersion featureVersion() {
      return featureVersion;
    }

    SavedStates states() {
      return states;
    }

    /** The slots that the file covers, also if it is a seed. */
    ShardSlots coveredSlots() {
      ShardSlots slots = new ShardSlots();
      String words = remarks.get(SEED_SLOTS);
      if (words == null) {
        states.moveInto(slots);
      } else {
        slots.load(List.of(words.split(" ")));
      }
      return slots;
    }

    /** Shard time of the newest record in it; -1 if the file is none of ours. */
    long timeMs() {
      String digits = remarks.get(TIME);
      return digits == null ? -1 : LogTime.ms(Long.parseLong(digits));
    }

    /** The head, if the file was one of ours. */
    SnapshotHead head() throws IOException {
      try {
        return new SnapshotHead(
            new Genesis(UUID.fromString(word("incarnation")), Long.parseLong(word("lease-ms"))),
            Long.parseLong(word("term")),
            Long.parseLong(word("index")),
            Long.parseLong(word(TIME)),
            Long.parseLong(word("records")),
            Integer.parseUnsignedInt(word("running-checksum"), 16));
      } catch (IllegalArgumentException e) {
        throw new IOException("the snapshot's head makes no sense: " + e.getMessage(), e);
      }
    }

    private String word(String name) throws IOException {
      String value = remarks.get(name);
      if (value == null) {
        throw new IOException("the snapshot does not say its " + name);
      }
      return value;
    }
  }
}
