package io.engramdb.node.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.replication.ImportException;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.RespClient.ErrorReply;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a node of the source or the target. A temporary failure closes it and is a {@link
 * CopyInterruptedException}; a permanent one is an {@link ImportException}. Both name the node.
 *
 * <p>Arguments are byte arrays, or texts with one character per byte. One thread may send while
 * another receives.
 */
final class Connection implements AutoCloseable {
  static final int TIMEOUT_MS = 30_000;

  private final String node;
  private final RespClient client;
  private int database;
  private boolean unflushed;
  private long flushedNs = System.nanoTime();
  private volatile boolean closed;

  /**
   * @param side "the source" or "the target"
   */
  Connection(String side, ServerAddress address) throws IOException {
    node = side + " " + address;
    try {
      client = RespClient.connect(address, TIMEOUT_MS);
      client.allowLargeReplies(TIMEOUT_MS);
    } catch (ErrorReply e) {
      throw refusal("the login", e);
    } catch (IOException e) {
      throw new CopyInterruptedException(node + " can't be reached: " + e.getMessage(), e);
    }
  }

  static boolean isTemporary(ErrorReply error) {
    return error.isTemporary() || error.code().equals("ASK");
  }

  static String text(@Nullable Object reply) {
    return reply instanceof byte[] bytes ? new String(bytes, ISO_8859_1) : String.valueOf(reply);
  }

  /** The elements of an array; none for any other reply. */
  static List<?> list(@Nullable Object reply) {
    return reply instanceof List<?> list ? list : List.of();
  }

  /** Not while replies are outstanding. */
  void select(int number) throws IOException {
    if (number != database) {
      ask("SELECT", number);
      database = number;
    }
  }

  /** Returns the reply, and throws an error. */
  @Nullable Object ask(Object... words) throws IOException {
    return require(text(words[0]), offer(words));
  }

  /** Returns the reply, also if it is a permanent error. */
  @Nullable Object offer(Object... words) throws IOException {
    send(words);
    flush();
    return receive();
  }

  /** Returns the reply of a command, unless it is an error. */
  @Nullable Object require(String command, @Nullable Object reply) throws IOException {
    if (reply instanceof ErrorReply error) {
      throw refusal(command, error);
    }
    return reply;
  }

  void send(Object... words) throws IOException {
    byte[][] bytes = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      bytes[i] =
          words[i] instanceof byte[] array ? array : words[i].toString().getBytes(ISO_8859_1);
    }
    unflushed = true;
    try {
      client.send(bytes);
    } catch (IOException e) {
      throw lost(e);
    }
  }

  void flush() throws IOException {
    if (!unflushed) {
      return;
    }
    unflushed = false;
    flushedNs = System.nanoTime();
    try {
      client.flush();
    } catch (IOException e) {
      throw lost(e);
    }
  }

  @Nullable Object receive() throws IOException {
    return receiveUpTo(Integer.MAX_VALUE);
  }

  /** As {@link RespClient#receiveUpTo}, but throws a temporary error. */
  @Nullable Object receiveUpTo(int maxBytes) throws IOException {
    Object reply;
    try {
      reply = client.receiveUpTo(maxBytes);
    } catch (IOException e) {
      throw lost(e);
    }
    if (reply instanceof ErrorReply error && isTemporary(error)) {
      close();
      throw refusal("a request", error);
    }
    return reply;
  }

  /** Waits for the next message of a subscription, for any time. */
  @Nullable Object receiveMessage() throws IOException {
    try {
      while (!client.awaitInput(TIMEOUT_MS)) {
        // An idle source sends nothing.
      }
    } catch (IOException e) {
      throw lost(e);
    }
    return receive();
  }

  private IOException refusal(String request, ErrorReply error) {
    String message = node + " refuses " + request + ": " + error.getMessage();
    return isTemporary(error)
        ? new CopyInterruptedException(message, error)
        : new ImportException(message);
  }

  private IOException lost(IOException cause) {
    close();
    return new CopyInterruptedException(
        "the connection to " + node + " was lost (" + cause.getMessage() + ")", cause);
  }

  /** Whether the last request is that old. Not while replies are outstanding. */
  boolean isIdleFor(Duration time) {
    return !unflushed && System.nanoTime() - flushedNs > time.toNanos();
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    closed = true;
    client.close();
  }

  @Override
  public String toString() {
    return node;
  }
}
