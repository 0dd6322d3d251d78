package io.engramdb.it.changes;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Executes the events of one cursor in a real Redis, and those of JSON keys in a second Engram. It
 * fails on a repeated event, and on a RESTORE that only a slot move could have caused.
 */
public final class Mirror implements AutoCloseable {
  private static final Duration BACKOFF = Duration.ofMillis(50);
  private static final String PASSING = "(TRYAGAIN|LOADING|CLUSTERDOWN) .*";

  /** Connects to any data node; each call should choose another. */
  public interface Nodes {
    RespClient connect() throws IOException;
  }

  /** The cursor has expired. */
  public static final class ExpiredException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ExpiredException(String message) {
      super(message);
    }
  }

  private final MixedWrites writes;
  private final Nodes nodes;
  private final RespClient redis;
  private final RespClient documents;
  private final Set<String> ids = new HashSet<>();
  private final Map<String, Long> causes = new TreeMap<>();
  private @Nullable RespClient source;
  private String cursor = "";
  private String trouble = "none";

  /** Uses one database of each server. {@code engram} may be Redis if there are no JSON keys. */
  public Mirror(MixedWrites writes, Nodes nodes, CopyServer redis, CopyServer engram, int database)
      throws IOException {
    this.writes = writes;
    this.nodes = nodes;
    this.redis = redis.connect(database);
    this.documents = engram.connect(database);
  }

  /** Empties the copy, and takes a new cursor with these arguments of CHANGES START. */
  public synchronized void start(String... from) throws IOException {
    redis.call("FLUSHDB").orFail();
    documents.call("FLUSHDB").orFail();
    ids.clear();
    List<String> command = new ArrayList<>(List.of("CHANGES", "START"));
    command.addAll(List.of(from));
    command.addAll(List.of("MATCH", writes.pattern()));
    cursor =
        Await.value(
                () -> "a cursor; the last trouble was " + trouble,
                Cluster.HEAL_LIMIT,
                () -> Optional.ofNullable(ask(command.toArray(String[]::new))))
            .text();
  }

  /** Reads and applies once. Returns false if there was no event or no answer. */
  public synchronized boolean step() throws IOException {
    Reply reply = ask("CHANGES", "READ", cursor, "COUNT", "500", "BLOCK", "100");
    if (reply == null) {
      return false;
    }
    List<Reply> events = reply.items().get(1).items();
    for (Reply event : events) {
      Map<String, Reply> fields = new HashMap<>();
      for (int i = 0; i < event.items().size(); i += 2) {
        fields.put(event.items().get(i).text(), event.items().get(i + 1));
      }
      apply(fields);
    }
    cursor = reply.items().getFirst().text();
    return !events.isEmpty();
  }

  private @Nullable Reply ask(String... command) {
    try {
      if (source == null) {
        source = nodes.connect();
      }
      Reply reply = source.call(command);
      if (!reply.isError()) {
        return reply;
      }
      if (reply.text().startsWith("CURSOREXPIRED")) {
        throw new ExpiredException(reply.text());
      }
      if (!reply.text().matches(PASSING)) {
        throw new AssertionError("CHANGES " + command[1] + " was answered with " + reply);
      }
      trouble = reply.text();
    } catch (IOException nodeIsDown) {
      trouble = nodeIsDown.toString();
    }
    disconnect();
    Await.passes(BACKOFF);
    return null;
  }

  private void apply(Map<String, Reply> event) throws IOException {
    String cause = event.get("cause").text();
    List<String> command = event.get("command").texts();
    causes.merge(cause, 1L, Long::sum);
    if (event.containsKey("slots")) {
      forgetSlots(event.get("slots").text());
      return;
    }
    if (!ids.add(event.get("id").text())
        || (command.getFirst().equals("RESTORE") && !cause.equals("snapshot"))) {
      throw new AssertionError("an event is repeated or comes from a move: " + event);
    }
    Reply reply = copyOf(event.get("keys").texts().getFirst()).call(command.toArray(String[]::new));
    if (reply.isError()) {
      throw new AssertionError("the copy answered " + event + " with " + reply);
    }
  }

  private void forgetSlots(String ranges) throws IOException {
    for (String range : ranges.split(",", -1)) {
      String[] ends = range.split("-", -1);
      for (String key : writes.keys()) {
        int slot = slotOf(key);
        if (Integer.parseInt(ends[0]) <= slot && slot <= Integer.parseInt(ends[ends.length - 1])) {
          copyOf(key).call("DEL", key);
        }
      }
    }
  }

  /** CRC-16/XMODEM of the hash tag. */
  private static int slotOf(String key) {
    int crc = 0;
    for (char next : key.substring(1, key.indexOf('}')).toCharArray()) {
      crc ^= next << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ 0x1021;
      }
    }
    return crc & 0x3fff;
  }

  private RespClient copyOf(String key) {
    return MixedWrites.isJson(key) ? documents : redis;
  }

  /**
   * Reads until the copy has the cluster's data. The writes must have ended.
   *
   * @param cluster executes a command on the owner of its key
   */
  public synchronized void awaitEqual(Function<String[], Reply> cluster) throws IOException {
    long deadlineNs = System.nanoTime() + Cluster.HEAL_LIMIT.toNanos();
    // Otherwise a key could be compared before a wrong event changes it.
    while (step()) {
      deadlineNs = System.nanoTime() + Cluster.HEAL_LIMIT.toNanos();
    }
    for (String key : writes.keys()) {
      Function<String[], Reply> copy = command -> call(copyOf(key), command);
      while (!MixedWrites.read(key, cluster).equals(MixedWrites.read(key, copy))) {
        if (!step() && System.nanoTime() > deadlineNs) {
          throw new AssertionError(
              "%s is %s, but its copy is %s; the last trouble was %s"
                  .formatted(
                      key, MixedWrites.read(key, cluster), MixedWrites.read(key, copy), trouble));
        }
      }
    }
  }

  private static Reply call(RespClient server, String[] command) {
    try {
      return server.call(command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The number of events by their cause. */
  public synchronized Map<String, Long> causes() {
    return new TreeMap<>(causes);
  }

  private void disconnect() {
    if (source != null) {
      source.close();
      source = null;
    }
  }

  @Override
  public synchronized void close() {
    disconnect();
    redis.close();
    documents.close();
  }
}
