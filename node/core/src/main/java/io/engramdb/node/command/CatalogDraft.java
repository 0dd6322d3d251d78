package io.engramdb.node.command;

import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.engine.CatalogTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The entries of features as a running edit sees them: the table's, with its own changes. */
@NullMarked
public final class CatalogDraft {
  /** Every data node of the cluster holds every entry. */
  private static final int MAX_LENGTH = 1 << 20;

  private record Key(String kind, String name) {}

  private final CatalogTable table;
  private Map<Key, String> changes = new LinkedHashMap<>();
  private CatalogPort.Reply reply = ReplyWriter::ok;

  public CatalogDraft(CatalogTable table) {
    this.table = table;
  }

  /** Returns an entry's value; empty if there is no such entry. */
  public String get(CatalogKind kind, String name) {
    String changed = changes.get(new Key(kind.name(), name));
    return changed == null ? table.newest(kind, name) : changed;
  }

  /** Returns the names of a kind's entries, in no order. */
  public Set<String> names(CatalogKind kind) {
    Set<String> names = table.newestNames(kind);
    changes.keySet().stream()
        .filter(key -> key.kind().equals(kind.name()))
        .forEach(key -> names.add(key.name()));
    names.removeIf(name -> get(kind, name).isEmpty());
    return names;
  }

  /**
   * Sets an entry; an empty value removes it.
   *
   * @throws CommandError if it is too large
   */
  public void put(CatalogKind kind, String name, String value) {
    if ((long) name.length() + value.length() > MAX_LENGTH) {
      throw CommandError.err("A catalog entry may not exceed 1 MiB");
    }
    changes.put(new Key(kind.name(), name), value);
  }

  /** Replaces the running edit's reply, which is OK otherwise. */
  public void replyWith(CatalogPort.Reply success) {
    reply = success;
  }

  /** Returns the reply of the last edit. */
  public CatalogPort.Reply reply() {
    return reply;
  }

  /** Runs an edit. One that throws a {@link CommandError} leaves no change. */
  public CatalogDraft apply(Consumer<CatalogDraft> edit) {
    Map<Key, String> before = new LinkedHashMap<>(changes);
    reply = ReplyWriter::ok;
    try {
      edit.accept(this);
      return this;
    } catch (CommandError refused) {
      changes = before;
      throw refused;
    }
  }

  /** Returns the changed entries. */
  public List<CatalogRow> rows() {
    return changes.entrySet().stream()
        .map(
            each ->
                CatalogRow.unordered(each.getKey().kind(), each.getKey().name(), each.getValue()))
        .toList();
  }
}
