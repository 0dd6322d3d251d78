package io.engramdb.node.history;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.snapshot.archive.ArchivedRecord;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One shard's log as it concerns one key: when the shard acquired and released the key's slot, and
 * the changes in between. Holds the steps of at most one segment.
 */
final class SlotTimeline {
  /** Stands for the move by which a cluster's first shards get their slots. */
  private static final String NO_MOVE = "";

  /** How certain it is that a shard owns the slot at the start of the period, weakest first. */
  enum Claim {
    NONE,
    HANDING_OVER,
    JUST_TAKEN,
    OWNED
  }

  private sealed interface Step {}

  private record Acquired(String move) implements Step {}

  private record Changed(KeyHistory.Change change) implements Step {}

  private record Released(String move) implements Step {}

  private final ShardLog.Reader log;
  private final KeyEffects effects;
  private final long fromLogTime;
  private final ShardSlots slots;
  private final EffectReader reader = new EffectReader();
  private final Deque<Step> steps = new ArrayDeque<>();
  private Claim firstClaim = Claim.NONE;
  private boolean started;
  private boolean owning;

  /**
   * Reads up to the start of the period.
   *
   * @param alone whether this is the only shard, which then need not have logged any slots
   */
  SlotTimeline(ShardLog shard, KeyEffects effects, boolean alone) throws IOException {
    this.effects = effects;
    fromLogTime = shard.fromLogTime();
    log = shard.reader();
    slots = shard.initialSlots();
    boolean more = true;
    while (more && (!started || (slots.owned() == null && !owning))) {
      more = log.readSegment(this::read);
    }
    start();
    if (alone && slots.owned() == null && !owning) {
      acquire(NO_MOVE, Claim.OWNED);
    }
  }

  Claim firstClaim() {
    return firstClaim;
  }

  /** Passes on the changes until the shard releases the slot; returns that move, or else null. */
  @Nullable String readOwnership(KeyHistory.Sink sink) throws IOException {
    while (hasStep()) {
      switch (steps.remove()) {
        case Acquired _ -> {}
        case Changed(KeyHistory.Change change) -> sink.accept(change);
        case Released(String move) -> {
          return move;
        }
      }
    }
    return null;
  }

  /** Whether the shard takes the slot, or takes it back, by this move. */
  boolean acquiresNextBy(String move) throws IOException {
    return hasStep() && new Acquired(move).equals(steps.peek());
  }

  /** Whether the period ends before this shard has logged the outcome of its move. */
  boolean isHandingOver(String move) throws IOException {
    return !hasStep() && move.equals(moveOf(slots.leaving()));
  }

  private boolean hasStep() throws IOException {
    boolean more = true;
    while (more && steps.isEmpty()) {
      more = log.readSegment(this::read);
    }
    return !steps.isEmpty();
  }

  private void read(ArchivedRecord record) {
    if (record.logTime() >= fromLogTime) {
      start();
    }
    for (List<Effect> batch : reader.read(record.term(), record.payload())) {
      for (Effect effect : batch) {
        List<String> ownership = KeyEffects.ownership(effect);
        if (ownership != null) {
          changeOwnership(ownership);
        } else if (started && (owning || slots.owned() == null) && effects.changesKey(effect)) {
          if (!owning) {
            acquire(NO_MOVE, Claim.OWNED);
          }
          steps.add(new Changed(KeyHistory.Change.of(record.timeMs(), effect)));
        }
      }
    }
  }

  private void start() {
    if (started) {
      return;
    }
    started = true;
    String leaving = moveOf(slots.leaving());
    if (ownsSlot()) {
      String arriving = moveOf(slots.arriving());
      acquire(arriving, arriving.equals(NO_MOVE) ? Claim.OWNED : Claim.JUST_TAKEN);
    } else if (!leaving.equals(NO_MOVE)) {
      firstClaim = Claim.HANDING_OVER;
      steps.add(new Released(leaving));
    }
  }

  private void changeOwnership(List<String> words) {
    String leftBy = moveOf(slots.leaving());
    slots.load(words);
    if (!started || owning == ownsSlot()) {
      return;
    }
    if (owning) {
      owning = false;
      steps.add(new Released(moveOf(slots.leaving())));
    } else {
      String move = leftBy.equals(NO_MOVE) ? moveOf(slots.arriving()) : leftBy;
      acquire(move, move.equals(NO_MOVE) ? Claim.OWNED : firstClaim);
    }
  }

  private void acquire(String move, Claim claim) {
    owning = true;
    firstClaim = claim;
    steps.add(new Acquired(move));
  }

  private boolean ownsSlot() {
    SlotSet owned = slots.owned();
    return owned != null && owned.contains(effects.slot());
  }

  private String moveOf(ShardSlots.@Nullable Move move) {
    return move != null && move.slots().contains(effects.slot()) ? move.id() : NO_MOVE;
  }
}
