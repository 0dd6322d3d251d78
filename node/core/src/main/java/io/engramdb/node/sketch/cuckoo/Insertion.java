package io.engramdb.node.sketch.cuckoo;

import static io.engramdb.node.command.KeyFlag.INSERT;
import static io.engramdb.node.sketch.Sketches.ascii;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.sketch.Sketches;
import org.jspecify.annotations.Nullable;

/**
 * One request that adds items, and creates its key if necessary.
 *
 * @param unique whether an item that seems to be present is left out
 */
record Insertion(ExecutionContext context, Args args, Creation options, boolean unique) {
  /** The outcomes, as the integers of the reply. */
  static final byte ADDED = 1;

  static final byte PRESENT = 0;
  static final byte FULL = -1;

  private static final byte[] INSERT = ascii("CF.INSERT");
  private static final byte[] ITEMS = ascii("ITEMS");

  /**
   * Returns the outcome for each item.
   *
   * @param maxTables a client cannot add to a filter that has this many
   */
  byte[] run(int maxTables) {
    Args operation = options.report(context, args, unique);
    Entry entry = CuckooCommands.KEYS.find(context, args);
    if (entry == null) {
      Sketches.reserveCreation(context, args);
    }
    CuckooValue value =
        entry == null ? options.allocate(context) : CuckooCommands.KEYS.cast(entry.value());
    if (entry != null && value.tables().size() >= maxTables && !context.isReplicated()) {
      throw CuckooCommands.AT_MAXIMUM;
    }
    byte[] outcomes = new byte[args.count() - options.firstItem()];
    if (entry != null && outcomes.length == 1 && addDirectly(entry, value, outcomes)) {
      return outcomes;
    }
    Draft draft = draft(value, entry != null, outcomes);
    if (draft.hasRefused() && context.runsOperation()) {
      addToEnlarged(entry, value.shape, outcomes);
      return outcomes;
    }
    if (draft.hasRefused() && operation != null) {
      Sketches.withdraw(context, operation, outcomes.length, item -> outcomes[item] == FULL);
    }
    if (draft.added() > 0) {
      draft.apply(entry);
    }
    if (entry == null) {
      CuckooCommands.KEYS.add(context, args, value);
      options.record(context, args);
    }
    record(outcomes, draft.added());
    return outcomes;
  }

  private Draft draft(CuckooValue value, boolean isStored, byte[] outcomes) {
    Draft draft = new Draft(context, value, isStored);
    for (int i = 0; i < outcomes.length; i++) {
      Item item = Item.at(args, options.firstItem() + i);
      outcomes[i] = unique && draft.contains(item) ? PRESENT : draft.add(item) ? ADDED : FULL;
    }
    return draft;
  }

  /** A region has acknowledged these items, so a filter without expansion must take them too. */
  private void addToEnlarged(@Nullable Entry entry, Shape full, byte[] outcomes) {
    Shape shape = full;
    CuckooValue value;
    Draft draft;
    do {
      shape = shape.enlarged();
      value = CuckooValue.allocate(context, new Header(shape, 1, 0, 0));
      if (entry != null) {
        value.fillFrom(CuckooCommands.KEYS.cast(entry.value()));
      }
      draft = draft(value, false, outcomes);
    } while (draft.hasRefused());
    draft.apply(null);
    if (entry == null) {
      CuckooCommands.KEYS.add(context, args, value);
    } else {
      context.db().replace(entry, value);
    }
    Sketches.recordWhole(context, args);
  }

  /** The usual case needs no draft. Returns false if the only item finds no free slot. */
  private boolean addDirectly(Entry entry, CuckooValue value, byte[] outcomes) {
    Item item = Item.at(args, options.firstItem());
    if (unique && value.contains(item)) {
      outcomes[0] = PRESENT;
      return true;
    }
    byte[] table = value.tableWith(item, Item.FREE);
    if (table == null) {
      return false;
    }
    context.db().edit(entry);
    value.add(table, item);
    outcomes[0] = ADDED;
    record(outcomes, 1);
    return true;
  }

  /** The other items have changed nothing, so replay needs only those that were added. */
  private void record(byte[] outcomes, int added) {
    if (added == 0) {
      return;
    }
    EffectRecorder effects = context.effects();
    effects.begin(context.client().database, INSERT, 2 + added);
    effects.argument(args, 1);
    effects.argument(ITEMS);
    for (int i = 0; i < outcomes.length; i++) {
      if (outcomes[i] == ADDED) {
        effects.argument(args, options.firstItem() + i);
      }
    }
  }
}
