package io.engramdb.control.store;

import io.engramdb.snapshot.objects.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;
import org.sqlite.SQLiteErrorCode;

/**
 * One SQLite database of JSON documents. Transactions run one at a time and are durable when they
 * return. The file stays locked, which keeps a second control plane out of the directory.
 */
public final class Store implements AutoCloseable {
  private static final int FORMAT_VERSION = 2;

  /** Another process has the store open. */
  public static final class InUseException extends IOException {
    private static final long serialVersionUID = 1;

    InUseException(String message, Throwable cause) {
      super(message, cause);
    }
  }

  private interface Preparation {
    void run(Store store, Statement sql, int version) throws SQLException;
  }

  interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  private final Connection connection;
  private boolean inTransaction;

  private Store(Connection connection) {
    this.connection = connection;
  }

  public static Store open(Path file) throws IOException {
    if (Files.notExists(file)) {
      PrivateFiles.write(file, "");
    }
    DurableFiles.syncPath(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    return connect(file, Store::initialize);
  }

  /** Opens the store of a stopped control plane for reading. */
  public static Store inspect(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException("there is no " + file + "; give the --dir of engram serve");
    }
    return connect(
        file,
        (_, sql, version) -> {
          if (version == 0) {
            throw new SQLException(
                "it is empty or was replaced, so the audit log is gone; restore it from a copy");
          }
          if (version < FORMAT_VERSION) {
            throw new SQLException(
                String.format(
                    Locale.ROOT,
                    "it has format version %d; start engram serve once to migrate it",
                    version));
          }
          sql.execute("PRAGMA query_only = ON");
        });
  }

  private static Store connect(Path file, Preparation preparation) throws IOException {
    try {
      Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file.toUri());
      Store store = new Store(connection);
      try (Statement sql = connection.createStatement()) {
        preparation.run(store, sql, lockAndReadVersion(sql));
      } catch (SQLException | IllegalStateException e) {
        connection.close();
        throw e;
      }
      return store;
    } catch (SQLException | IllegalStateException e) {
      if (e instanceof SQLException sql && sql.getErrorCode() == SQLiteErrorCode.SQLITE_BUSY.code) {
        throw new InUseException("cannot open " + file + ": another control plane uses it", e);
      }
      throw new IOException("cannot open " + file + ": " + e.getMessage(), e);
    }
  }

  private static int lockAndReadVersion(Statement sql) throws SQLException {
    sql.execute("PRAGMA busy_timeout = 500");
    sql.execute("PRAGMA locking_mode = EXCLUSIVE");
    int version = sql.executeQuery("PRAGMA user_version").getInt(1);
    if (version > FORMAT_VERSION) {
      throw new SQLException(
          String.format(
              Locale.ROOT,
              "it has format version %d, and this build reads up to %d",
              version,
              FORMAT_VERSION));
    }
    return version;
  }

  private void initialize(Statement sql, int version) throws SQLException {
    sql.execute("PRAGMA journal_mode = WAL");
    sql.execute("PRAGMA synchronous = FULL");
    sql.executeUpdate(
        """
        BEGIN EXCLUSIVE;
        CREATE TABLE IF NOT EXISTS documents (
          kind TEXT, name TEXT COLLATE NOCASE, json TEXT NOT NULL, PRIMARY KEY (kind, name));
        CREATE TABLE IF NOT EXISTS entries (
          id INTEGER PRIMARY KEY AUTOINCREMENT, journal TEXT, topic TEXT, time_ms INTEGER,
          json TEXT NOT NULL);
        CREATE INDEX IF NOT EXISTS entries_in_order ON entries (journal, id, time_ms);
        %s
        COMMIT
        """
            .formatted(HashChain.SCHEMA));
    atomically(
        () -> {
          if (version < 2) {
            new HashChain(this).migrate();
          }
          execute("PRAGMA user_version = " + FORMAT_VERSION);
        });
  }

  /** Runs the work atomically. A nested call joins the running transaction. */
  public synchronized <T> T transaction(Supplier<T> work) {
    if (inTransaction) {
      return work.get();
    }
    execute("BEGIN");
    inTransaction = true;
    try {
      T result = work.get();
      execute("COMMIT");
      return result;
    } catch (RuntimeException | Error e) {
      try {
        execute("ROLLBACK");
      } catch (IllegalStateException alreadyRolledBack) {
        e.addSuppressed(alreadyRolledBack);
      }
      throw e;
    } finally {
      inTransaction = false;
    }
  }

  /** A {@link #transaction} without a result. */
  public void atomically(Runnable work) {
    transaction(
        () -> {
          work.run();
          return true;
        });
  }

  void execute(String sql, Object... arguments) {
    query(_ -> true, sql, arguments);
  }

  synchronized <T> List<T> query(RowReader<T> reader, String sql, Object... arguments) {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < arguments.length; i++) {
        statement.setObject(i + 1, arguments[i]);
      }
      List<T> results = new ArrayList<>();
      if (statement.execute()) {
        ResultSet rows = statement.getResultSet();
        while (rows.next()) {
          results.add(reader.read(rows));
        }
      }
      return results;
    } catch (SQLException e) {
      throw new IllegalStateException("the store failed: " + e.getMessage(), e);
    }
  }

  @Override
  public synchronized void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IllegalStateException("cannot close the store", e);
    }
  }
}
