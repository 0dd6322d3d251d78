package io.engramdb.node.catalog;

import io.engramdb.node.engine.StateChange;
import io.engramdb.node.engine.UserRules;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The catalog as feature version 1 stores it. Each row is the name of a deleted user in {@link
 * UserRules}; the name starts with a NUL byte, which no real user's can. Releases without a catalog
 * replay such rows, keep them in snapshots and show them to nobody.
 */
final class LegacyRows extends CatalogRows {
  private static final String HEAD = "\0catalog-head:";
  private static final String ENTRY = "\0catalog-entry:";

  private final UserRules users;

  LegacyRows(UserRules users) {
    this.users = users;
  }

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
   * Adds a committed row. A snapshot of an earlier release may hold later rows than its index, so
   * replay can add an outdated one.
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

  @Override
  List<StateChange> store(CatalogEntry entry) {
    CatalogEntry previous = find(entry.key());
    StateChange added = users.change(encode(entry), "");
    return previous == null ? List.of(added) : List.of(delete(previous), added);
  }

  @Override
  List<StateChange> store(CatalogHead next) {
    StateChange added = users.change(encode(next), "");
    return head.version() == 0 ? List.of(added) : List.of(added, users.change(encode(head), null));
  }

  @Override
  StateChange delete(CatalogEntry entry) {
    return users.change(encode(entry), null);
  }

  List<StateChange> deleteAll() {
    return users.names().stream()
        .filter(LegacyRows::isRow)
        .map(row -> users.change(row, null))
        .toList();
  }
}
