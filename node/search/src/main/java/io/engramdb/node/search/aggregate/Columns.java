package io.engramdb.node.search.aggregate;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.SearchErrors;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The named slots of the rows between two GROUPBYs. Only parsing changes them. */
final class Columns {
  private static final int MAX_SLOTS = 4096;

  /**
   * A property.
   *
   * @param slot the value that steps read
   * @param shownSlot the value that the reply shows. It differs for JSON paths in dialect 3
   */
  record Column(Bytes name, int slot, int shownSlot) {}

  private final Map<Bytes, Column> byName = new LinkedHashMap<>();
  private int width;

  /** The slot of {@link AllFields}; -1 if the rows have none. */
  private int allFieldsSlot = -1;

  int width() {
    return width;
  }

  /** In the order of the reply. */
  Collection<Column> all() {
    return byName.values();
  }

  @Nullable Column find(Bytes name) {
    return byName.get(name);
  }

  /** Adds a column with a slot of its own. It replaces an earlier one of the same name. */
  Column add(Bytes name) {
    int slot = newSlot();
    return put(new Column(name, slot, slot));
  }

  Column put(Column column) {
    byName.put(column.name(), column);
    return column;
  }

  int newSlot() {
    if (width == MAX_SLOTS) {
      throw SearchErrors.of("Aggregation has more than " + MAX_SLOTS + " properties");
    }
    return width++;
  }

  int allFieldsSlot() {
    return allFieldsSlot;
  }

  void addAllFields() {
    allFieldsSlot = newSlot();
  }
}
