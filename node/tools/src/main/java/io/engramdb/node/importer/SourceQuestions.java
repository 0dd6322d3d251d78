package io.engramdb.node.importer;

import io.engramdb.node.replication.DatabaseMap;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What an import asks its source beside the stream, on a connection of its own: above all how far
 * the source is. A server of another make counts the bytes of its stream, one of this make the
 * positions of its log. Any thread.
 */
final class SourceQuestions implements AutoCloseable {
  private static final int TIMEOUT_MS = 10_000;
  private static final int FLAGS_COLUMN = 2;

  private volatile @Nullable RespClient client;

  /** Of a source of this make: the shard whose log it is; null before it was asked. */
  private volatile @Nullable String shard;

  /** Connects anew; if that fails, nothing can be asked, and there is no end by itself. */
  void connect(ServerAddress source) {
    close();
    try {
      client = RespClient.connect(source, TIMEOUT_MS);
    } catch (IOException e) {
      client = null;
    }
  }

  @Nullable String ask(String... words) throws IOException {
    RespClient present = client;
    if (present == null) {
      throw new ImportException("the source does not answer questions on a second connection");
    }
    synchronized (present) {
      return present.call(words);
    }
  }

  /** Whether COMMAND INFO flags the command as a module's; false if the source does not say. */
  boolean isModuleCommand(String name) throws IOException {
    RespClient present = client;
    if (present == null) {
      return false;
    }
    synchronized (present) {
      try {
        return present.ask("COMMAND", "INFO", name) instanceof List<?> rows
            && !rows.isEmpty()
            && rows.getFirst() instanceof List<?> row
            && row.size() > FLAGS_COLUMN
            && row.get(FLAGS_COLUMN) instanceof List<?> flags
            && flags.contains("module");
      } catch (RespClient.ErrorReply e) {
        return false;
      }
    }
  }

  private Map<String, String> facts(String section) throws IOException {
    try {
      return RespClient.infoFields(ask("INFO", section));
    } catch (RespClient.ErrorReply e) {
      throw new ImportException("the source does not answer INFO: " + e.getMessage());
    }
  }

  /** Whether it counts positions of its log, as far as it was asked. */
  boolean countsLog() {
    return shard != null;
  }

  /**
   * How far the source is, in the history that is followed: it may be another server than the one
   * that sends the stream, or may serve no writers, whose pause would mean nothing.
   *
   * @param replicationId of the stream
   * @param asPrimary whether it must take writes
   * @return bytes or log positions
   */
  long position(String replicationId, boolean asPrimary) throws IOException {
    return position(replicationId, asPrimary, facts("raft"));
  }

  /** The same, but -1 if it has executed writes that are not committed yet. */
  long settledPosition(String replicationId, boolean asPrimary) throws IOException {
    Map<String, String> log = facts("raft");
    long position = position(replicationId, asPrimary, log);
    boolean settled =
        !countsLog()
            || ("0".equals(log.get("raft_parked_replies"))
                && "0".equals(log.get("raft_records_in_flight")));
    return settled ? position : -1;
  }

  private long position(String replicationId, boolean asPrimary, Map<String, String> log)
      throws IOException {
    Map<String, String> facts = facts("replication");
    if (asPrimary && !"master".equals(facts.get("role"))) {
      throw new ImportException(
          "the source is a replica: pausing its writers stops nobody; cut over from its primary");
    }
    String id = String.valueOf(facts.get("master_replid"));
    if (log.containsKey("raft_commit_index")) {
      // Its stream has an identity of its own: it begins anew with each connection.
      if (shard != null && !id.equals(shard)) {
        throw new ImportException("the source is of another shard now");
      }
      shard = id;
      return number(log, "raft_commit_index");
    }
    if (!replicationId.equals(id)) {
      throw new ImportException(
          "INFO of the source tells another replication id than its stream has, so nobody knows"
              + " when everything is here; follow it and end with Ctrl-C");
    }
    return number(facts, "master_repl_offset");
  }

  private static long number(Map<String, String> facts, String name) throws ImportException {
    String text = facts.get(name);
    if (text == null || !text.matches("[0-9]{1,18}")) {
      throw new ImportException("the source does not say its " + name + " in INFO");
    }
    return Long.parseLong(text);
  }

  /** Its keys in the databases that are wanted; 0 if it does not say. */
  long keys(DatabaseMap databases) {
    try {
      long keys = 0;
      for (Map.Entry<String, String> each : facts("keyspace").entrySet()) {
        String digits = each.getKey().replaceFirst("^db", "");
        String count = each.getValue().replaceFirst("^keys=([0-9]{1,18}),.*", "$1");
        if (digits.matches("[0-9]{1,9}") && count.matches("[0-9]{1,18}")) {
          keys += databases.isWanted(Long.parseLong(digits)) ? Long.parseLong(count) : 0;
        }
      }
      return keys;
    } catch (IOException e) {
      // Only the progress needs it.
      return 0;
    }
  }

  @Override
  public void close() {
    RespClient present = client;
    if (present != null) {
      present.close();
    }
  }
}
