package io.engramdb.node.engine.value;

import org.jspecify.annotations.Nullable;

/** Reports the changes of an {@link ElementTable} to a loan. Ids change, so records hold names. */
final class ElementLoans {
  /** Sets the state of one name in a collection. */
  @FunctionalInterface
  interface Restorer {
    /**
     * Adds, changes or removes the element.
     *
     * @param id its present id, or {@link ElementTable#NONE}
     * @param state null if it must be absent
     */
    void restore(int id, @Nullable Element state);
  }

  private ElementLoans() {}

  /** Call before an element is added. */
  static void adding(ValueLoan loan, ElementTable table, Element added, Restorer restorer) {
    save(loan, table, added.name(), ElementStore.copiedBytes(added.value().length), restorer);
  }

  /**
   * Call before an element changes or is removed.
   *
   * @param valueBytes the most that a copy of its old or its new value takes
   */
  static void changing(
      ValueLoan loan, ElementTable table, int id, int valueBytes, Restorer restorer) {
    save(loan, table, table.store.detachName(id), valueBytes, restorer);
  }

  private static void save(
      ValueLoan loan, ElementTable table, byte[] name, int valueBytes, Restorer restorer) {
    loan.save(
        (long) ElementStore.copiedBytes(name.length) + valueBytes,
        new NamedPart(table, name, restorer));
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record NamedPart(ElementTable table, byte[] name, Restorer restorer)
      implements ValueLoan.Part {
    @Override
    public Runnable capture() {
      int id = find();
      Element state = id == ElementTable.NONE ? null : table.store.detach(id, name);
      return () -> restore(state);
    }

    private void restore(@Nullable Element state) {
      int id = find();
      if (id != ElementTable.NONE || state != null) {
        restorer.restore(id, state);
      }
    }

    private int find() {
      return table.find(name, 0, name.length);
    }
  }
}
