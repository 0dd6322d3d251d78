package io.engramdb.node.changes;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.EventWriter.EventCause;
import io.engramdb.node.changes.EventWriter.Replacement;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.changes.v1.ShardRequest;
import io.engramdb.node.cluster.EffectSlots;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.GlobPattern;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.WrittenKeys;
import io.engramdb.node.commands.InsertionRuns;
import io.engramdb.node.shard.RecordBatches;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns effects into the events that one reader may see and wants. One thread. */
final class EventFilter implements ScanOutput {
  private static final int TRANSLATION_COPIES = 3;

  private final ShardRequest request;
  private final CommandTable table;
  private final EventCommands commands;
  private final Deadlines deadlines;
  private final EventWriter out;
  private final boolean clusterMode;
  private final @Nullable GlobPattern pattern;
  private final GlobPattern[] readable;
  private final KeySpec.PlaceVisitor collector = this::collect;
  private SlotSet slots = SlotSet.NONE;
  private boolean hasAllSlots;
  private long timeMs;
  private long index;
  private long announcedIndex = -1;

  /** Null until the current batch has had a late entry. */
  private @Nullable LateEntryEvents lateEntries;

  /** The keys of the current command, by their places among its words. */
  private int[] places = new int[8];

  private int keyCount;

  EventFilter(
      ShardRequest request,
      CommandTable table,
      EventCommands commands,
      Deadlines deadlines,
      EventWriter out,
      boolean clusterMode) {
    this.request = request;
    this.table = table;
    this.commands = commands;
    this.deadlines = deadlines;
    this.out = out;
    this.clusterMode = clusterMode;
    pattern = request.hasPattern() ? GlobPattern.of(request.getPattern().toByteArray()) : null;
    readable =
        request.getReadableKeysList().stream()
            .map(each -> GlobPattern.of(each.toByteArray()))
            .toArray(GlobPattern[]::new);
  }

  EventWriter out() {
    return out;
  }

  @Override
  public void showSlots(SlotSet shown) {
    slots = shown;
    hasAllSlots = shown.equals(SlotSet.ALL);
  }

  void beginRecord(long index, long recordMs) {
    timeMs = recordMs;
    out.beginRecord(index, recordMs);
  }

  @Override
  public boolean isFull() {
    return out.fills(request);
  }

  @Override
  public boolean splitsBatch() {
    return isFull() && out.exhaustsMemory();
  }

  @Override
  public void beginBatch(long recordIndex, long recordMs, int position) {
    index = recordIndex;
    timeMs = recordMs;
    lateEntries = null;
    out.beginBatch(position);
  }

  @Override
  public ShardReply.Builder toReply() {
    return out.toReply();
  }

  /** Whether an effect may change keys in these slots. */
  @Override
  public boolean touches(Args effect, int database, SlotSet some) {
    CommandSpec spec = table.resolve(effect);
    if (spec == null) {
      return false;
    }
    return spec.has(CommandFlag.CHANGES_ALL_KEYS)
        || EffectSlots.of(spec, effect, database).stream().anyMatch(some::contains);
  }

  /** As {@link #add(RecordBatches, Args, int)}, for an effect that may be in a large batch. */
  void add(RecordBatches effects, Args effect, int position, @Nullable LargeBatch batch) {
    // Another node's call needs a second copy anyway, for the message.
    boolean defers = batch != null && !request.hasMaxTransferBytes();
    out.deferArguments(defers ? batch : null, defers ? effect : null);
    add(effects, effect, position);
    out.deferArguments(null, null);
  }

  @Override
  public void add(RecordBatches effects, Args effect, int position) {
    EventCause cause =
        switch (effects.cause(position)) {
          case CLIENT -> EventCause.CLIENT;
          case EXPIRY -> EventCause.EXPIRY;
          case EVICTION -> EventCause.EVICTION;
          case REPLICATION -> EventCause.REPLICATION;
          case SLOT_MOVE, METADATA -> null;
        };
    if (cause == null) {
      return;
    }
    if (announcedIndex != index) {
      announcedIndex = index;
      beginRecord(index, timeMs);
    }
    out.labelWith(effects.transactionId(position));
    int database = effects.database();
    Args command = effect;
    if (InsertionRuns.isLateEntry(effect) && shows(effect, 1, database)) {
      if (lateEntries == null) {
        lateEntries = new LateEntryEvents(effects, position, table);
      }
      command = lateEntries.commandAt(position);
    }
    if (command != null) {
      add(command, database, cause, position, (long) effects.count() + position);
    }
  }

  /**
   * Writes the events of an effect, of which there are at most two.
   *
   * @param sparePosition identifies the second
   */
  void add(Args effect, int database, EventCause cause, long position, long sparePosition) {
    CommandSpec spec = table.resolve(effect);
    if (spec == null || spec.isLogged() || spec.has(CommandFlag.ENGRAM_ONLY)) {
      return;
    }
    if (spec.has(CommandFlag.CHANGES_ALL_KEYS) && !slots.isEmpty()) {
      addFlush(spec, effect, database, cause, position);
      return;
    }
    if (WrittenKeys.isMove(spec) && addHalfOfMove(spec, effect, database, cause, position)) {
      return;
    }
    findKeys(spec, effect);
    int shown = 0;
    for (int i = 0; i < keyCount; i++) {
      shown += shows(spec, effect, places[i], database) ? 1 : 0;
    }
    if (shown == 0) {
      return;
    }
    if (shown < keyCount) {
      addPartly(spec, effect, database, cause, position);
    } else if (commands.needsTranslation(spec, effect)) {
      addTranslated(spec, effect, database, cause, position, sparePosition);
    } else {
      writeWithKeys(spec, effect, database, cause, position);
    }
  }

  private void addFlush(
      CommandSpec spec, Args effect, int database, EventCause cause, long position) {
    if (!isInOneSlot(database) || !spec.has(CommandFlag.WHOLE_DATABASE)) {
      out.keyless(position, database, cause, effect, slots);
    } else if (slots.contains(DatabaseSlots.of(database))) {
      // No other shard has keys of this database, so a reader may execute the command.
      out.keyless(position, database, cause, effect, SlotSet.ALL);
    }
  }

  /** Returns false unless the reader sees the key in exactly one of the two databases. */
  private boolean addHalfOfMove(
      CommandSpec spec, Args effect, int database, EventCause cause, long position) {
    int target = WrittenKeys.targetDatabase(spec, effect, database);
    boolean showsSource = shows(effect, 1, database);
    if (showsSource == shows(effect, 1, target)) {
      return false;
    }
    Args removal = EventCommands.removalOfMoved(effect);
    if (showsSource) {
      write(removal, database, cause, position);
    } else {
      write(removal, target, EventCause.RESET, position);
    }
    return true;
  }

  private void addTranslated(
      CommandSpec spec,
      Args effect,
      int database,
      EventCause cause,
      long position,
      long sparePosition) {
    out.reserve(TRANSLATION_COPIES * effect.sizeBytes());
    List<Args> translated = commands.translate(effect);
    if (translated == null) {
      addReset(spec, effect, database, position);
      return;
    }
    for (int i = 0; i < translated.size(); i++) {
      write(translated.get(i), database, cause, i == 0 ? position : sparePosition);
    }
  }

  private void addPartly(
      CommandSpec spec, Args effect, int database, EventCause cause, long position) {
    Args share = EventCommands.shareOf(spec, effect, place -> shows(spec, effect, place, database));
    if (share == null) {
      addReset(spec, effect, database, position);
    } else {
      write(share, database, cause, position);
    }
  }

  private void addReset(CommandSpec spec, Args effect, int database, long position) {
    Args removal =
        EventCommands.removalOfResults(spec, effect, place -> shows(spec, effect, place, database));
    if (removal != null) {
      write(removal, WrittenKeys.database(spec, effect, database), EventCause.RESET, position);
    }
  }

  private void write(Args command, int database, EventCause cause, long position) {
    CommandSpec spec = Objects.requireNonNull(table.resolve(command));
    findKeys(spec, command);
    writeWithKeys(spec, command, database, cause, position);
  }

  /** For a command whose keys have been found. */
  private void writeWithKeys(
      CommandSpec spec, Args command, int database, EventCause cause, long position) {
    List<Replacement> postponed = deadlines.postpone(spec, command, timeMs);
    out.keyed(
        position, database, isInOneSlot(database), cause, command, postponed, places, keyCount);
  }

  private void findKeys(CommandSpec spec, Args command) {
    keyCount = 0;
    List<KeySpec> specs = spec.keys();
    for (int i = 0; i < specs.size(); i++) {
      specs.get(i).visit(command, collector);
    }
  }

  private void collect(int place) {
    if (keyCount == places.length) {
      places = Arrays.copyOf(places, 2 * keyCount);
    }
    places[keyCount++] = place;
  }

  /** Without cluster mode, readers divide the keys of every database by their names. */
  private boolean isInOneSlot(int database) {
    return clusterMode && database != 0;
  }

  /** The second key of a COPY may be in another database than the selected one. */
  private boolean shows(CommandSpec spec, Args command, int place, int selected) {
    return shows(
        command, place, place == 1 ? selected : WrittenKeys.database(spec, command, selected));
  }

  private boolean shows(Args command, int place, int database) {
    byte[] array = command.array();
    int offset = command.offset(place);
    int length = command.length(place);
    if ((!hasAllSlots
            && !slots.contains(SlotHash.slotOf(clusterMode ? database : 0, command, place)))
        || (pattern != null && !pattern.matches(array, offset, length))) {
      return false;
    }
    for (GlobPattern allowed : readable) {
      if (allowed.matches(array, offset, length)) {
        return true;
      }
    }
    return false;
  }
}
