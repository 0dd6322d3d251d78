package io.engramdb.node.example;

import io.engramdb.node.engine.Entry;
import io.engramdb.node.shard.KeyChangeListener;
import java.util.ArrayDeque;

/** The listener: counts the committed records that have changed a tally on this member. */
final class EditCounter implements KeyChangeListener {
  /** Bounded by the records in flight. */
  private final ArrayDeque<Long> uncommitted = new ArrayDeque<>();

  private boolean edited;
  private long count;

  long count() {
    return count;
  }

  @Override
  public void changing(int database, Entry entry) {
    edited |= entry.typeName().equals(Tally.TYPE.name());
  }

  @Override
  public void recordEnded(long number) {
    if (edited) {
      uncommitted.addLast(number);
      edited = false;
    }
  }

  @Override
  public void committed(long number) {
    while (!uncommitted.isEmpty() && uncommitted.getFirst() <= number) {
      uncommitted.removeFirst();
      count++;
    }
  }

  @Override
  public void discarded() {
    uncommitted.clear();
    edited = false;
  }
}
