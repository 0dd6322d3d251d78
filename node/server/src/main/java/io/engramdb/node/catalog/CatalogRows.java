package io.engramdb.node.catalog;

import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The committed catalog and its stored form. Each row is the name of a deleted user in {@link
 * UserRules}; the name starts with a NUL byte, which no real user's can. Releases without a catalog
 * replay such rows, keep them in snapshots and show them to nobody. Restores drop them with the
 * users.
 */
final class CatalogRows {
  private static final String HEAD = "\0catalog-head:";
  private static final String ENTRY = "\0catalog-entry:";

  private final Map<CatalogKey, CatalogEntry> entries = new LinkedHashMap<>();
  private CatalogHead head = CatalogHead.NONE;

  static boolean isRow(String name) {
    return name.startsWith(HEAD) || name.startsWith(ENTRY);
  }

  static String encode(CatalogHead head) {
    return encode(HEAD, head::write);
  }

  static String encode(CatalogEntry entry) {
    return encode(ENTRY, entry::write);
  }

  private static String encode(String prefix, Consumer<Fields.Writer> content) {
    Fields.Writer out = new Fields.Writer();
    content.accept(out);
    return prefix + Base64.getEncoder().encodeToString(out.bytes());
  }

  private static Fields.Reader reader(String prefix, String row) {
    return new Fields.Reader(Base64.getDecoder().decode(row.substring(prefix.length())));
  }

  /**
   * Adds a row. A snapshot may hold later rows than its index, so replay can add an outdated one.
   *
   * @return the entry that has become current, if any
   */
  @Nullable CatalogEntry add(String row) {
    if (row.startsWith(HEAD)) {
      CatalogHead added = CatalogHead.read(reader(HEAD, row));
      head = added.version() > head.version() ? added : head;
    } else if (row.startsWith(ENTRY)) {
      CatalogEntry added = CatalogEntry.read(reader(ENTRY, row));
      CatalogEntry present = entries.get(added.key());
      if (present == null || added.version() > present.version()) {
        entries.put(added.key(), added);
        return added;
      }
    }
    return null;
  }

  void remove(String row) {
    if (row.startsWith(ENTRY)) {
      CatalogEntry removed = CatalogEntry.read(reader(ENTRY, row));
      entries.remove(removed.key(), removed);
    } else if (row.equals(encode(head))) {
      head = CatalogHead.NONE;
    }
  }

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
