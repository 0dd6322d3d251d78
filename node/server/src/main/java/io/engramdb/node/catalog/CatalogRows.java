package io.engramdb.node.catalog;

import io.engramdb.node.engine.StateChange;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The committed catalog, parsed from one of its stored forms, and the changes of that form. */
abstract sealed class CatalogRows permits LegacyRows, TableRows {
  final Map<CatalogKey, CatalogEntry> entries = new LinkedHashMap<>();
  CatalogHead head = CatalogHead.NONE;

  /** Returns the changes that store an entry in place of the committed one. */
  abstract List<StateChange> store(CatalogEntry entry);

  /** Returns the changes that store a head in place of the committed one. */
  abstract List<StateChange> store(CatalogHead next);

  abstract StateChange delete(CatalogEntry entry);

  CatalogHead head() {
    return head;
  }

  @Nullable CatalogEntry find(CatalogKey key) {
    return entries.get(key);
  }

  Collection<CatalogEntry> entries() {
    return entries.values();
  }
}
