package io.engramdb.control.history;

import io.engramdb.control.store.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteErrorCode;

/**
 * The SQLite database of the history. It opens on first use, and again after any failure. A missing
 * file is created, a damaged one is set aside, and one of a newer format is left untouched.
 */
final class HistoryFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryFile.class);
  private static final int FORMAT_VERSION = 1;
  private static final Set<Integer> DAMAGE =
      Set.of(SQLiteErrorCode.SQLITE_CORRUPT.code, SQLiteErrorCode.SQLITE_NOTADB.code);

  /** In this order of the key, a sample rewrites few pages, and expiry deletes a range. */
  private static final String SCHEMA =
      String.format(
          Locale.ROOT,
          """
          PRAGMA auto_vacuum = FULL;
          PRAGMA journal_mode = WAL;
          PRAGMA synchronous = NORMAL;
          PRAGMA journal_size_limit = 4194304;
          CREATE TABLE IF NOT EXISTS points (
            cluster TEXT, step INTEGER, time INTEGER, series TEXT, metrics BLOB NOT NULL,
            PRIMARY KEY (cluster, step, time, series)) WITHOUT ROWID;
          PRAGMA user_version = %d
          """,
          FORMAT_VERSION);

  private interface Work<T> {
    T run(Connection sql) throws SQLException;
  }

  private final Path file;
  private @Nullable Connection connection;
  private boolean closed;

  HistoryFile(Path file) {
    this.file = file;
  }

  /** Merges one sample of each series into all tiers. */
  void add(String cluster, long time, Map<String, Map<Metric, Double>> samples) throws IOException {
    transaction(
        sql -> {
          for (Tier tier : Tier.values()) {
            merge(sql, cluster, tier, tier.align(time), samples);
          }
          return true;
        });
  }

  private static void merge(
      Connection sql,
      String cluster,
      Tier tier,
      long time,
      Map<String, Map<Metric, Double>> samples)
      throws SQLException {
    Object[] key = {cluster, tier.stepSeconds, time};
    Map<String, Point> stored = new HashMap<>();
    String select =
        "SELECT series, metrics FROM points WHERE cluster = ? AND step = ? AND time = ?";
    try (PreparedStatement query = prepare(sql, select, key);
        ResultSet rows = query.executeQuery()) {
      while (rows.next()) {
        stored.put(rows.getString(1), point(rows));
      }
    }
    try (PreparedStatement put = prepare(sql, "REPLACE INTO points VALUES (?, ?, ?, ?, ?)", key)) {
      for (Map.Entry<String, Map<Metric, Double>> sample : samples.entrySet()) {
        Point before = stored.getOrDefault(sample.getKey(), Point.EMPTY);
        put.setString(4, sample.getKey());
        put.setBytes(5, before.plus(Point.of(sample.getValue())).encode());
        put.executeUpdate();
      }
    }
  }

  /** Returns the points that start between two times, inclusive. */
  NavigableMap<Long, Point> read(String cluster, String series, Tier tier, long from, long to)
      throws IOException {
    String select =
        """
        SELECT time, metrics FROM points
        WHERE cluster = ? AND step = ? AND time BETWEEN ? AND ? AND series = ?
        """;
    return transaction(
        sql -> {
          NavigableMap<Long, Point> points = new TreeMap<>();
          try (PreparedStatement query =
                  prepare(sql, select, cluster, tier.stepSeconds, from, to, series);
              ResultSet rows = query.executeQuery()) {
            while (rows.next()) {
              points.put(rows.getLong(1), point(rows));
            }
          }
          return points;
        });
  }

  private static Point point(ResultSet row) throws SQLException {
    return Point.decode(Objects.requireNonNullElse(row.getBytes("metrics"), new byte[0]));
  }

  /** Deletes expired points, and all points of other clusters than these. */
  void trim(Set<String> clusters, long now) throws IOException {
    String delete = "DELETE FROM points WHERE cluster = ? AND step = ? AND time < ?";
    transaction(
        sql -> {
          for (String id = clusterAfter(sql, ""); id != null; id = clusterAfter(sql, id)) {
            for (Tier tier : Tier.values()) {
              long end =
                  clusters.contains(id) ? tier.align(now - tier.retentionSeconds) : Long.MAX_VALUE;
              try (PreparedStatement statement = prepare(sql, delete, id, tier.stepSeconds, end)) {
                statement.executeUpdate();
              }
            }
          }
          return true;
        });
  }

  /** SELECT DISTINCT would read the whole table. */
  private static @Nullable String clusterAfter(Connection sql, String id) throws SQLException {
    try (PreparedStatement query =
            prepare(sql, "SELECT min(cluster) FROM points WHERE cluster > ?", id);
        ResultSet row = query.executeQuery()) {
      return row.getString(1);
    }
  }

  private static PreparedStatement prepare(Connection sql, String text, Object... arguments)
      throws SQLException {
    PreparedStatement statement = sql.prepareStatement(text);
    for (int i = 0; i < arguments.length; i++) {
      statement.setObject(i + 1, arguments[i]);
    }
    return statement;
  }

  private synchronized <T> T transaction(Work<T> work) throws IOException {
    for (boolean mayReplace = true; ; mayReplace = false) {
      try {
        Connection sql = connect();
        T result = work.run(sql);
        sql.commit();
        return result;
      } catch (SQLException e) {
        disconnect(); // Rolls back.
        if (!mayReplace || !DAMAGE.contains(e.getErrorCode())) {
          throw new IOException(file.getFileName() + ": " + e.getMessage(), e);
        }
        LOG.warn("{} is damaged, so a new history begins: {}", file, e.getMessage());
        Files.move(file, sibling(".damaged"), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private Connection connect() throws SQLException, IOException {
    if (closed) {
      throw new IOException("the control plane is stopping");
    }
    if (Files.notExists(file)) {
      disconnect();
      for (String journal : List.of("-wal", "-shm")) {
        Files.deleteIfExists(sibling(journal));
      }
      PrivateFiles.write(file, "");
    }
    if (connection != null) {
      return connection;
    }
    Connection opened = DriverManager.getConnection("jdbc:sqlite:" + file.toUri());
    connection = opened;
    try (Statement sql = opened.createStatement()) {
      // Without shared memory, whose mapping would crash the process on a full disk.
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
      sql.executeUpdate(SCHEMA);
    }
    opened.setAutoCommit(false);
    return opened;
  }

  private Path sibling(String suffix) {
    return file.resolveSibling(file.getFileName() + suffix);
  }

  private void disconnect() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      LOG.warn("Cannot close {}", file, e);
    } finally {
      connection = null;
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    disconnect();
  }
}
