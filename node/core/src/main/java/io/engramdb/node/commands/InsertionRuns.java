package io.engramdb.node.commands;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.value.StreamId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Groups the late entries of one batch into <em>runs</em>. A run shares one {@link
 * InsertionScript}, which moves the newer entries only once, and takes the place of its last entry.
 * Other effects may come between its entries if the order does not matter. One thread.
 */
@NullMarked
public final class InsertionRuns {
  /** About what a word takes in a request or a record, besides its bytes. */
  private static final int WORD_BYTES = 4;

  private static final class Run {
    final int database;
    final List<Integer> positions = new ArrayList<>();
    final Set<StreamId> ids = new HashSet<>();
    long sizeBytes;

    Run(int database) {
      this.database = database;
    }
  }

  private final long maxBytes;
  private final Map<Bytes, Run> open = new HashMap<>();
  private final Map<Integer, Run> byPosition = new HashMap<>();

  /** A run's arguments stay within this size, unless it has only one entry. */
  public InsertionRuns(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  public static boolean isLateEntry(Args effect) {
    return effect.count() > LateEntries.FIELDS_WORD
        && LateEntries.isKeyword(effect, 2)
        && effect.is(0, "XADD");
  }

  /** Takes the batch's next effect that the receiver gets. */
  public void add(int position, int database, Args effect) {
    if (isLateEntry(effect) && InsertionScript.canRun(effect)) {
      addInsertion(position, database, effect);
    } else if (!open.isEmpty() && !commutes(effect)) {
      // Any word could be a key.
      for (int word = 1; word < effect.count(); word++) {
        open.remove(effect.bytes(word));
      }
    }
  }

  private void addInsertion(int position, int database, Args effect) {
    long bytes = 0;
    for (int word = LateEntries.ID_WORD; word < effect.count(); word++) {
      bytes += WORD_BYTES + effect.length(word);
    }
    Run run = open.get(effect.bytes(1));
    if (run == null || run.database != database || run.sizeBytes + bytes > maxBytes) {
      run = new Run(database);
      open.put(effect.bytes(1), run);
    }
    run.positions.add(position);
    run.ids.add(StreamIds.strict(effect, LateEntries.ID_WORD, 0));
    run.sizeBytes += bytes;
    byPosition.put(position, run);
  }

  /** An append without a trim does, and so does the deletion of other entries. */
  private boolean commutes(Args effect) {
    if (effect.count() < 3) {
      return false;
    } else if (effect.is(0, "XADD")) {
      return StreamIds.parse(effect.array(), effect.offset(2), effect.length(2), 0) != null;
    }
    Run run = open.get(effect.bytes(1));
    return run != null
        && effect.is(0, "XDEL")
        && LateEntries.idsNamedBy(effect).stream().noneMatch(run.ids::contains);
  }

  /** Whether the effect at this position belongs to a run. */
  public boolean contains(int position) {
    return byPosition.containsKey(position);
  }

  /** The positions of the run that ends at this one; otherwise none. Call it after all effects. */
  public List<Integer> endingAt(int position) {
    Run run = byPosition.get(position);
    return run != null && run.positions.getLast() == position ? run.positions : List.of();
  }
}
