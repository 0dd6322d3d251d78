package io.engramdb.node.importer;

import static io.engramdb.node.importer.Connection.list;
import static io.engramdb.node.importer.Connection.text;

import io.engramdb.node.replication.DatabaseMap;
import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Collects the keys that the source's keyspace events name. One thread takes them; each primary has
 * a thread that reads its subscription.
 */
final class ChangedKeys implements AutoCloseable {
  static final String ADVICE = "set notify-keyspace-events to AE on the source";

  private static final long MAX_CHANGED_BYTES = 64 << 20;
  private static final String WRITE_CLASSES = "g$lshzte";
  private static final int POLL_MS = 100;
  private static final Pattern CHANNEL =
      Pattern.compile("__key(event|space)@([0-9]{1,9})__:(.*)", Pattern.DOTALL);

  /** These events occur without a writer. */
  private static final Set<String> REMOVALS = Set.of("expired", "hexpired", "evicted");

  private final DatabaseMap databases;
  private final List<Connection> subscriptions = new ArrayList<>();
  private final KeySet changed = new KeySet(MAX_CHANGED_BYTES);
  private final Semaphore pongs = new Semaphore(0);
  private final AtomicLong writes = new AtomicLong();
  private volatile @Nullable IOException failure;

  ChangedKeys(DatabaseMap databases) {
    this.databases = databases;
  }

  /** Throws if the source shows its configuration, and does not announce all writes. */
  static void requireEnabled(Servers source, ServerAddress primary) throws IOException {
    List<?> setting = list(source.offer(primary, "CONFIG", "GET", "notify-keyspace-events"));
    if (setting.size() == 2) {
      String flags = text(setting.getLast()).replace("A", WRITE_CLASSES);
      if (!flags.matches(".*[KE].*") || WRITE_CLASSES.chars().anyMatch(c -> flags.indexOf(c) < 0)) {
        throw new ImportException("the source " + primary + " does not announce writes: " + ADVICE);
      }
    }
  }

  /** Returns when the subscription is in effect. */
  void subscribe(Servers source, ServerAddress primary) throws IOException {
    Connection connection = source.connect(primary);
    subscriptions.add(connection);
    // The source may be set to either kind of channel. The first reply precedes all messages.
    connection.ask("PSUBSCRIBE", "__keyevent@*__:*", "__keyspace@*__:*");
    Thread.ofPlatform().daemon().name("events-of-" + primary).start(() -> read(connection));
  }

  private void read(Connection connection) {
    try {
      Key lastRemoval = null;
      while (true) {
        List<?> message = list(connection.require("PING", connection.receiveMessage()));
        String kind = message.isEmpty() ? "" : text(message.getFirst());
        if (kind.equals("pong")) {
          pongs.release();
        } else if (kind.equals("pmessage")) {
          lastRemoval = accept(text(message.get(2)), text(message.get(3)), lastRemoval);
        }
      }
    } catch (IOException e) {
      failure = e;
    } catch (RuntimeException e) {
      failure = new ImportException("the events of " + connection + " can't be read: " + e);
    } finally {
      connection.close();
    }
  }

  /** Returns the last key that has lost something without a writer. */
  private @Nullable Key accept(String channel, String message, @Nullable Key lastRemoval)
      throws IOException {
    Matcher parts = CHANNEL.matcher(channel);
    if (!parts.matches() || !databases.isWanted(Integer.parseInt(parts.group(2)))) {
      return lastRemoval;
    }
    boolean byEvent = parts.group(1).equals("event");
    String event = byEvent ? parts.group(3) : message;
    if (event.equals("keymiss")) {
      return lastRemoval;
    }
    byte[] name = (byEvent ? message : parts.group(3)).getBytes(StandardCharsets.ISO_8859_1);
    Key key = new Key(Integer.parseInt(parts.group(2)), name);
    if (!changed.add(key)) {
      throw new CopyInterruptedException("keys of the source change faster than they are copied");
    }
    // A hash whose last field expires is deleted with an event of its own.
    if (REMOVALS.contains(event) || (event.equals("del") && key.equals(lastRemoval))) {
      return key;
    }
    writes.incrementAndGet();
    return null;
  }

  /** Waits for all events that the source has sent so far. Throws if any may have been lost. */
  void sync() throws IOException {
    check();
    for (Connection subscription : subscriptions) {
      subscription.send("PING");
      subscription.flush();
    }
    try {
      for (int waitedMs = 0;
          !pongs.tryAcquire(subscriptions.size(), POLL_MS, TimeUnit.MILLISECONDS);
          waitedMs += POLL_MS) {
        check();
        if (waitedMs > Connection.TIMEOUT_MS) {
          throw new CopyInterruptedException("a subscription to the source does not answer");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private void check() throws IOException {
    IOException lost = failure;
    if (lost != null) {
      throw lost;
    }
  }

  /** Removes and returns the keys that have waited longest. */
  List<Key> take(int max) throws IOException {
    check();
    return changed.take(max);
  }

  int waiting() {
    return changed.size();
  }

  /** The number of events that clients have caused. */
  long writes() {
    return writes.get();
  }

  @Override
  public void close() {
    subscriptions.forEach(Connection::close);
  }
}
