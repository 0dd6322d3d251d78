package io.engramdb.node.catalog;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.engine.StateChange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The catalog as it is stored from feature version 2 on, in the {@link CatalogTable}. An entry has
 * the same bytes as in a message. The head is the details of one more row.
 */
final class TableRows extends CatalogRows {
  private static final String HEAD = "HEAD";

  private final CatalogTable table;
  private final Map<CatalogKey, CatalogWrite> unordered = new LinkedHashMap<>();

  TableRows(CatalogTable table) {
    this.table = table;
  }

  /** Follows a committed row, and returns its entry if it has one. */
  @Nullable CatalogEntry changed(CatalogRow row) {
    if (row.kind().equals(HEAD)) {
      Fields.Reader details = new Fields.Reader(row.details().array());
      head = row.isOrdered() ? CatalogHead.read(details) : CatalogHead.NONE;
      return null;
    }
    CatalogKey key = new CatalogKey(row.kind(), row.name());
    boolean wasUnordered = unordered.remove(key) != null;
    if (row.isOrdered()) {
      CatalogEntry entry = CatalogEntry.read(new Fields.Reader(row.encode()));
      entries.put(key, entry);
      return entry;
    }
    CatalogEntry replaced = entries.remove(key);
    // A removal is ordered too, as a tombstone, so that a proposal based on the old value fails.
    boolean existed = wasUnordered || (replaced != null && !replaced.value().isEmpty());
    if (!row.value().isEmpty() || (existed && key.isOfFeature())) {
      unordered.put(key, CatalogWrite.ofFeature(key, row.value()));
    }
    return null;
  }

  /** Returns the rows from a restore, a flush, a replication source, or a lone server's past. */
  List<CatalogWrite> unordered() {
    return List.copyOf(unordered.values());
  }

  @Override
  List<StateChange> store(CatalogEntry entry) {
    Fields.Writer out = new Fields.Writer();
    entry.write(out);
    return List.of(StateChange.of(table, out.bytes()));
  }

  @Override
  List<StateChange> store(CatalogHead next) {
    Fields.Writer out = new Fields.Writer();
    next.write(out);
    CatalogRow row = new CatalogRow(HEAD, "", "", next.version(), Bytes.wrap(out.bytes()));
    return List.of(StateChange.of(table, row.encode()));
  }

  @Override
  StateChange delete(CatalogEntry entry) {
    CatalogKey key = entry.key();
    return StateChange.of(table, CatalogRow.unordered(key.kind(), key.name(), "").encode());
  }
}
