package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A shard's committed catalog rows. The package {@code catalog} orders their changes across shards
 * and interprets its own kinds; features register further kinds. Rows of an unknown kind are kept.
 * A change is one encoded {@link CatalogRow}.
 */
@NullMarked
public final class CatalogTable implements LoggedState {
  public static final String NAME = "catalog";

  private record Key(String kind, String name) {
    static Key of(CatalogRow row) {
      return new Key(row.kind(), row.name());
    }
  }

  private final Keyspaces owner;
  private final Map<String, CatalogKind> kinds = new HashMap<>();
  private final Map<Key, CatalogRow> rows = new LinkedHashMap<>();

  /** The uncommitted rows that this primary has logged itself, oldest first. */
  private final Map<Key, ArrayDeque<CatalogRow>> proposals = new HashMap<>();

  /** Each receives the previous and the new row. An absent row is passed as a removal. */
  private final List<BiConsumer<CatalogRow, CatalogRow>> listeners = new ArrayList<>();

  /** Each receives an entry whose newest value has changed. */
  private final List<BiConsumer<Key, String>> newestListeners = new ArrayList<>();

  private long heapBytes;

  CatalogTable(Keyspaces owner) {
    this.owner = owner;
  }

  /** Adds a kind. A restore refuses entries of a kind that its keyspaces lack. */
  public void register(CatalogKind kind) {
    if (kinds.putIfAbsent(kind.name(), kind) != null) {
      throw new IllegalArgumentException("the catalog kind '" + kind.name() + "' is taken");
    }
  }

  public boolean isRegistered(CatalogKind kind) {
    return kind.equals(kinds.get(kind.name()));
  }

  /**
   * Passes the name and value of a kind's entries to a listener: those that exist now, and each one
   * that a commit, a snapshot or a rebuild changes. A deleted entry has the empty value. The
   * listener runs on the shard thread; it must neither fail nor change replicated state.
   */
  public void listen(CatalogKind kind, BiConsumer<String, String> listener) {
    addListener(
        (before, after) -> {
          if (after.kind().equals(kind.name()) && !after.value().equals(before.value())) {
            listener.accept(after.name(), after.value());
          }
        });
  }

  /**
   * As {@link #listen}, for the values of {@link #newest}. The listener also runs inside a command
   * that proposes a row, and again if a rebuild discards that row.
   */
  public void listenToNewest(CatalogKind kind, BiConsumer<String, String> listener) {
    newestListeners.add(
        (key, value) -> {
          if (key.kind().equals(kind.name())) {
            listener.accept(key.name(), value);
          }
        });
    newestKeys(kind).forEach(key -> listener.accept(key.name(), newestAt(key)));
  }

  /** As {@link #listen}, for whole rows of all kinds. A removed row is empty and not ordered. */
  public void listenToRows(Consumer<CatalogRow> listener) {
    addListener((_, after) -> listener.accept(after));
  }

  private void addListener(BiConsumer<CatalogRow, CatalogRow> listener) {
    listeners.add(listener);
    rows.forEach((key, row) -> listener.accept(removal(key), row));
  }

  /** Returns an entry's committed value, or an empty one, as a read of the running command. */
  public String get(CatalogKind kind, String name) {
    owner.states().touched(this);
    return rowAt(new Key(kind.name(), name)).value();
  }

  /** As {@link #get}, but includes what {@link #propose} has recorded. */
  public String newest(CatalogKind kind, String name) {
    owner.states().touched(this);
    return newestAt(new Key(kind.name(), name));
  }

  private String newestAt(Key key) {
    ArrayDeque<CatalogRow> proposed = proposals.get(key);
    return (proposed == null ? rowAt(key) : proposed.getLast()).value();
  }

  private Stream<Key> newestKeys(CatalogKind kind) {
    return Stream.concat(rows.keySet().stream(), proposals.keySet().stream())
        .filter(key -> key.kind().equals(kind.name()) && !newestAt(key).isEmpty())
        .distinct();
  }

  /** Returns the names for which {@link #newest} has a value, as a read of the running command. */
  public Set<String> newestNames(CatalogKind kind) {
    owner.states().touched(this);
    return newestKeys(kind).map(Key::name).collect(Collectors.toCollection(HashSet::new));
  }

  /** Returns the rows that remove the entries of all kinds that do not survive a flush. */
  public List<CatalogRow> removalsAtFlush() {
    List<CatalogRow> removals = new ArrayList<>();
    for (CatalogKind kind : kinds.values()) {
      if (!kind.survivesFlush()) {
        newestNames(kind).forEach(name -> removals.add(removal(new Key(kind.name(), name))));
      }
    }
    return removals;
  }

  /** Whether a row that was passed to {@link #propose} has yet to commit. */
  public boolean hasProposals() {
    return !proposals.isEmpty();
  }

  /** Records that this primary has logged a row itself, until {@link #apply} receives it. */
  public void propose(CatalogRow row) {
    Key key = Key.of(row);
    String before = newestAt(key);
    proposals.computeIfAbsent(key, _ -> new ArrayDeque<>(1)).add(row);
    notifyIfChanged(key, before);
  }

  private void notifyIfChanged(Key key, String newestBefore) {
    String value = newestAt(key);
    if (!value.equals(newestBefore)) {
      newestListeners.forEach(listener -> listener.accept(key, value));
    }
  }

  private CatalogRow rowAt(Key key) {
    CatalogRow row = rows.get(key);
    return row == null ? removal(key) : row;
  }

  private static CatalogRow removal(Key key) {
    return CatalogRow.unordered(key.kind(), key.name(), "");
  }

  private void put(CatalogRow row) {
    Key key = Key.of(row);
    CatalogRow before = rowAt(key);
    if (row.isRemoval()) {
      rows.remove(key);
    } else {
      rows.put(key, row);
    }
    heapBytes += row.heapBytes() - before.heapBytes();
    if (!row.equals(before)) {
      listeners.forEach(listener -> listener.accept(before, row));
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public void apply(byte[] change) {
    CatalogRow row = CatalogRow.decode(change);
    String before = newestAt(Key.of(row));
    ArrayDeque<CatalogRow> proposed = proposals.get(Key.of(row));
    // A row of the cluster's catalog may commit ahead of the proposed ones.
    if (proposed != null && proposed.getFirst().equals(row)) {
      proposed.removeFirst();
      if (proposed.isEmpty()) {
        proposals.remove(Key.of(row));
      }
    }
    put(row);
    notifyIfChanged(Key.of(row), before);
  }

  @Override
  public long growthBytes(byte[] change) {
    CatalogRow row = CatalogRow.decode(change);
    return row.heapBytes() - rowAt(Key.of(row)).heapBytes();
  }

  @Override
  public List<byte[]> saveRows() {
    return rows.values().stream().map(CatalogRow::encode).toList();
  }

  @Override
  public void loadRows(List<byte[]> saved) {
    Map<Key, CatalogRow> loaded = new LinkedHashMap<>();
    rows.keySet().forEach(key -> loaded.put(key, removal(key)));
    proposals.keySet().forEach(key -> loaded.put(key, removal(key)));
    saved.stream().map(CatalogRow::decode).forEach(row -> loaded.put(Key.of(row), row));
    loaded.forEach(
        (key, row) -> {
          String before = newestAt(key);
          proposals.remove(key);
          put(row);
          notifyIfChanged(key, before);
        });
  }

  @Override
  public long heapBytes() {
    return heapBytes;
  }

  @Override
  public boolean changesAtCommit() {
    return true;
  }

  @Override
  public boolean survivesRestore() {
    return true;
  }

  /**
   * Keeps the newest version of each entry whose kind survives. Tombstones take part, because the
   * shards' snapshots are of different times; loading the result drops them.
   */
  @Override
  public List<byte[]> restorable(List<byte[]> saved) throws IOException {
    Map<Key, CatalogRow> newest = new LinkedHashMap<>();
    for (byte[] bytes : saved) {
      CatalogRow row = CatalogRow.decode(bytes);
      CatalogKind kind = kinds.get(row.kind());
      if (kind == null && CatalogKind.isOfFeature(row.kind())) {
        throw new UnknownStateException("catalog entries of the kind '" + row.kind() + "'");
      }
      if (kind != null && !row.value().isEmpty()) {
        kind.restoreCheck().check(row.value());
      }
      if (kind != null && kind.survivesRestore()) {
        newest.merge(
            Key.of(row),
            new CatalogRow(row.kind(), row.name(), row.value(), row.version(), Bytes.EMPTY),
            (first, second) -> second.version() > first.version() ? second : first);
      }
    }
    return newest.values().stream().map(CatalogRow::encode).toList();
  }
}
