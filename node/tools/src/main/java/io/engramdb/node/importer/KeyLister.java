package io.engramdb.node.importer;

import static io.engramdb.node.importer.Connection.list;
import static io.engramdb.node.importer.Connection.text;

import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.RespClient.ErrorReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Lists the keys of one side. One thread. */
final class KeyLister {
  private static final int SCAN_COUNT = 1000;

  /** Receives keys of one database. */
  @FunctionalInterface
  interface Consumer {
    /** Returns false to end the scan. */
    boolean accept(List<Key> keys) throws IOException;
  }

  private final Primaries primaries;

  KeyLister(Primaries primaries) {
    this.primaries = primaries;
  }

  /** Scans all shards. Returns false if the consumer has ended the scan. */
  boolean scan(Consumer consumer) throws IOException {
    for (int shard = 0; shard < primaries.size(); shard++) {
      if (!scan(shard, consumer)) {
        return false;
      }
    }
    return true;
  }

  /** Passes on each key that exists throughout the scan, at least once. */
  boolean scan(int shard, Consumer consumer) throws IOException {
    try (Primaries own = primaries.copy()) {
      for (int database : databases(shard)) {
        if (!scan(own.at(shard, database), database, consumer)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Stays on one connection, because another may lead to a restarted server with other cursors. */
  private static boolean scan(Connection connection, int database, Consumer consumer)
      throws IOException {
    requestPage(connection, "0");
    while (true) {
      List<?> reply = list(connection.require("SCAN", connection.receive()));
      if (reply.size() != 2) {
        throw new ImportException(connection + " has a malformed reply to SCAN");
      }
      String cursor = text(reply.getFirst());
      if (!cursor.equals("0")) {
        // The server lists the next page while the consumer works.
        requestPage(connection, cursor);
      }
      List<Key> keys =
          list(reply.getLast()).stream().map(name -> new Key(database, (byte[]) name)).toList();
      boolean goesOn = consumer.accept(keys);
      if (!goesOn || cursor.equals("0")) {
        return goesOn;
      }
    }
  }

  private static void requestPage(Connection connection, String cursor) throws IOException {
    connection.send("SCAN", cursor, "COUNT", SCAN_COUNT);
    connection.flush();
  }

  /** Returns random keys, up to so many of each database of each shard. */
  List<Key> sample(int count) throws IOException {
    List<Key> keys = new ArrayList<>();
    for (int shard = 0; shard < primaries.size(); shard++) {
      for (int database : databases(shard)) {
        Connection connection = primaries.at(shard, database);
        for (int i = 0; i < count; i++) {
          connection.send("RANDOMKEY");
        }
        connection.flush();
        for (int i = 0; i < count; i++) {
          if (connection.require("RANDOMKEY", connection.receive()) instanceof byte[] name) {
            keys.add(new Key(database, name));
          }
        }
      }
    }
    return keys;
  }

  long count() throws IOException {
    long keys = 0;
    for (int shard = 0; shard < primaries.size(); shard++) {
      for (int database : databases(shard)) {
        keys += primaries.at(shard, database).ask("DBSIZE") instanceof Long size ? size : 0;
      }
    }
    return keys;
  }

  /** The wanted databases that may have keys on a shard. */
  private List<Integer> databases(int shard) throws IOException {
    Integer only = primaries.onlyDatabase();
    List<Integer> numbers = only != null ? List.of(only) : usedDatabases(primaries.at(shard, 0));
    return numbers.stream().filter(database -> primaries.holds(shard, database)).toList();
  }

  private static List<Integer> usedDatabases(Connection connection) throws IOException {
    if (connection.offer("INFO", "keyspace") instanceof byte[] info) {
      return RespClient.infoFields(text(info)).keySet().stream()
          .filter(field -> field.matches("db[0-9]{1,9}"))
          .map(field -> Integer.valueOf(field.substring(2)))
          .sorted()
          .toList();
    }
    // An application's user often lacks INFO.
    List<Integer> used = new ArrayList<>(List.of(0));
    for (int database = 1; ; database++) {
      if (connection.offer("SELECT", database) instanceof ErrorReply error) {
        if (error.code().equals("NOPERM")) {
          connection.require("SELECT", error);
        }
        if (database > 1) {
          connection.ask("SELECT", 0);
        }
        return Collections.unmodifiableList(used);
      }
      if (!Long.valueOf(0).equals(connection.ask("DBSIZE"))) {
        used.add(database);
      }
    }
  }
}
