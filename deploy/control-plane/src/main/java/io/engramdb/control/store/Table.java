package io.engramdb.control.store;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Json;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The documents of one kind, by case-insensitive name. The kind also names the API's faults. */
public final class Table<T extends Named> {
  private static final Pattern POSSIBLE_NAME =
      Pattern.compile("(?i)(default|automatic)\\.[a-z0-9.-]+|[a-z][a-z0-9-]*");

  private final Store store;
  private final String kind;
  private final Class<T> type;

  public Table(Store store, String kind, Class<T> type) {
    this.store = store;
    this.kind = kind;
    this.type = type;
  }

  public Optional<T> find(String name) {
    return store
        .query(this::read, "SELECT json FROM documents WHERE kind = ? AND name = ?", kind, name)
        .stream()
        .findFirst();
  }

  public T get(String name) {
    return find(name)
        .orElseThrow(
            () -> new ApiException(kind + "NotFoundFault", kind + " " + name + " does not exist."));
  }

  /**
   * As {@link #get}, for a name that a request refers to. Controllers wait for a missing resource,
   * so a name that none can have is an invalid value instead.
   */
  public T referenced(String name) {
    ApiException.require(
        POSSIBLE_NAME.matcher(name).matches(), "'" + name + "' is not a valid " + kind + " name.");
    return get(name);
  }

  public List<T> all() {
    return store.query(this::read, "SELECT json FROM documents WHERE kind = ? ORDER BY name", kind);
  }

  /** Returns the documents that have a member, without decoding the others. */
  public List<T> having(String member) {
    return store.query(
        this::read,
        "SELECT json FROM documents WHERE kind = ? AND json ->> ? IS NOT NULL",
        kind,
        member);
  }

  /** Returns the named document, which must exist, or all of them if there is no name. */
  public List<T> select(@Nullable String name) {
    return name == null ? all() : List.of(get(name));
  }

  public List<String> names(Predicate<T> condition) {
    return all().stream().filter(condition).map(Named::name).toList();
  }

  public void requireAbsent(String name) {
    if (find(name).isPresent()) {
      throw new ApiException(kind + "AlreadyExistsFault", kind + " " + name + " already exists.");
    }
  }

  public void insert(T document, int quota) {
    requireAbsent(document.name());
    if (store
            .query(row -> row.getInt(1), "SELECT count(*) FROM documents WHERE kind = ?", kind)
            .getFirst()
        >= quota) {
      throw new ApiException(kind + "QuotaExceededFault", "The quota of " + quota + " is reached.");
    }
    put(document);
  }

  public void put(T document) {
    store.execute(
        "REPLACE INTO documents VALUES (?, ?, ?)", kind, document.name(), Json.write(document));
  }

  public void delete(String name) {
    store.execute("DELETE FROM documents WHERE kind = ? AND name = ?", kind, name);
  }

  private T read(ResultSet row) throws SQLException {
    return Json.read(row.getString(1), type);
  }
}
