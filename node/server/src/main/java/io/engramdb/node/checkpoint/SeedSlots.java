package io.engramdb.node.checkpoint;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which of several files has the say about a slot. Snapshots of a cluster's shards are of different
 * moments, and slots may have moved in between: then two files have the same keys, of which one has
 * outdated ones, or a copy that was not complete.
 */
final class SeedSlots {
  private static final int NOBODY = -1;

  /** What a file of ours says of itself; null for files of other servers. */
  private final List<@Nullable Head> heads;

  private final int[] fileOfSlot = new int[SlotSet.COUNT];

  private SlotSet missing = SlotSet.NONE;

  private record Head(ShardSlots slots, long timeMs, boolean hasKeys) {
    /** A new shard that has logged nothing yet covers no slot. */
    private boolean hasKnownSlots() {
      return slots.owned() != null || (timeMs == 0 && !hasKeys);
    }

    /** Whether it has the keys of a slot, all of them. */
    private boolean has(int slot) {
      SlotSet owned = slots.owned();
      ShardSlots.Move leaving = slots.leaving();
      return (owned != null && owned.contains(slot))
          || (leaving != null && leaving.slots().contains(slot));
    }

    private boolean hasTakenFrom(Head other, int slot) {
      ShardSlots.Move taken = slots.isTaken() ? slots.arriving() : null;
      ShardSlots.Move leaving = other.slots.leaving();
      return taken != null
          && leaving != null
          && taken.id().equals(leaving.id())
          && taken.slots().contains(slot);
    }
  }

  private SeedSlots(List<@Nullable Head> heads) {
    this.heads = heads;
  }

  static SeedSlots of(List<Path> files) throws IOException {
    return of(files, KeyRing.EMPTY);
  }

  /**
   * Reads what the files say of themselves.
   *
   * @throws IOException also if a slot is in none of several snapshots: its keys would be missing
   */
  static SeedSlots of(List<Path> files, KeyRing keys) throws IOException {
    List<@Nullable Head> heads = new ArrayList<>();
    for (Path file : files) {
      heads.add(head(file, keys));
    }
    SeedSlots slots = new SeedSlots(heads);
    SlotSet missing = slots.decide();
    if (heads.stream().allMatch(head -> head != null && head.hasKnownSlots())
        && heads.stream().anyMatch(head -> head != null && head.slots.owned() != null)) {
      slots.missing = missing;
    }
    if (files.size() > 1 && !slots.missing.isEmpty()) {
      throw new IOException(
          "slots "
              + missing
              + " are in none of these snapshots: a shard is missing, or they moved between"
              + " shards in between; then restore another moment with --to-time");
    }
    return slots;
  }

  private static @Nullable Head head(Path file, KeyRing keys) throws IOException {
    FileHead remarks = FileHead.read(file, keys);
    long timeMs = remarks.reader.timeMs();
    if (timeMs < 0) {
      return null;
    }
    return new Head(remarks.reader.coveredSlots(), timeMs, remarks.hasKeys);
  }

  /** Answers the slots that are in no file. */
  private SlotSet decide() {
    List<SlotSet.Range> missing = new ArrayList<>();
    for (int slot = 0; slot < SlotSet.COUNT; slot++) {
      fileOfSlot[slot] = NOBODY;
      for (int file = 0; file < heads.size(); file++) {
        Head head = heads.get(file);
        if (head != null && head.has(slot) && isBetter(head, fileOfSlot[slot], slot)) {
          fileOfSlot[slot] = file;
        }
      }
      if (fileOfSlot[slot] == NOBODY) {
        missing.add(new SlotSet.Range(slot, slot));
      }
    }
    return SlotSet.of(missing);
  }

  /**
   * Of two that have a slot the newer one counts: whoever takes it does so after the other one has
   * given it up. Where both are in the same move, who has taken it may be the older file, if the
   * other shard went on writing elsewhere.
   */
  private boolean isBetter(Head head, int best, int slot) {
    Head other = best == NOBODY ? null : heads.get(best);
    if (other == null || head.hasTakenFrom(other, slot)) {
      return true;
    }
    return !other.hasTakenFrom(head, slot) && head.timeMs > other.timeMs;
  }

  /** Whether the keys of a slot are to be taken from that file. */
  boolean has(int file, int slot) {
    Head head = heads.get(file);
    // A file that records no slots, such as that of a lone shard, can't displace another one.
    return head == null
        || fileOfSlot[slot] == file
        || (head.slots.owned() == null && fileOfSlot[slot] == NOBODY);
  }

  /** Slots that are known to be in no file. */
  SlotSet missing() {
    return missing;
  }
}
