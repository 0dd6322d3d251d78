package io.engramdb.node.replication;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Futures;
import io.engramdb.node.command.KeyTransfers.Delivery;
import io.engramdb.node.command.KeyTransfers.Item;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RespClient} for {@code MIGRATE}, which limits the time of each write and each reply. For
 * one thread at a time; any thread may call {@link #close}.
 */
@NullMarked
final class RestoreConnection {

  /** It is not known which database is selected. */
  static final long UNKNOWN = -1;

  /** No Redis server sends a longer reply to these commands. */
  private static final int MAX_LINE_BYTES = 1024;

  /** The target must take this much within the timeout, as in Redis. */
  private static final int WRITE_BYTES = 64 * 1024;

  private final SocketChannel channel;
  private @Nullable RespClient client;
  private int timeoutMs;
  private volatile boolean timedOut;
  private long database = UNKNOWN;
  private boolean usable;
  private boolean worthAnother;

  /** Does not connect yet, so that {@link #close} can also end the attempt. */
  RestoreConnection() throws IOException {
    channel = SocketChannel.open();
  }

  void connect(InetAddress host, int port, int connectTimeoutMs) throws IOException {
    if (port <= 0 || port > 0xFFFF) {
      throw new IOException("no port: " + port);
    }
    Socket socket = channel.socket();
    socket.setTcpNoDelay(true);
    socket.connect(new InetSocketAddress(host, port), connectTimeoutMs);
    client = new RespClient(socket, socket, new TimedOutput(socket));
  }

  private RespClient client() {
    return Objects.requireNonNull(client);
  }

  /** Whether the target has neither closed an idle connection nor sent anything on it. */
  boolean isQuiet() {
    try {
      channel.configureBlocking(false);
      int count = channel.read(ByteBuffer.allocate(1));
      channel.configureBlocking(true);
      return count == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Begins a delivery with its login and database. Returns the number of replies to read. */
  int writePreparations(Delivery delivery) throws IOException {
    usable = false;
    timeoutMs = delivery.timeoutMs();
    int count = 0;
    Bytes user = delivery.user();
    Bytes password = delivery.password();
    if (password != null) {
      count++;
      if (user == null) {
        client().send(ascii("AUTH"), password.array());
      } else {
        client().send(ascii("AUTH"), user.array(), password.array());
      }
    }
    if (database != delivery.database()) {
      count++;
      client().send(ascii("SELECT"), ascii(Long.toString(delivery.database())));
    }
    client().flush();
    return count;
  }

  /** Writes a RESTORE for each key that has not expired by then. Returns their indexes. */
  BitSet writeItems(Delivery delivery) throws IOException {
    BitSet written = new BitSet();
    byte[] command = ascii(delivery.asking() ? "RESTORE-ASKING" : "RESTORE");
    for (int i = 0; i < delivery.items().size(); i++) {
      Item item = delivery.items().get(i);
      long ttlMs = 0;
      if (item.ttlMs() > 0) {
        ttlMs =
            item.ttlMs() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - delivery.takenNanos());
        if (ttlMs <= 0) {
          continue;
        }
      }
      written.set(i);
      List<byte[]> words =
          new ArrayList<>(
              List.of(command, item.key().array(), ascii(Long.toString(ttlMs)), item.payload()));
      if (delivery.replace()) {
        words.add(ascii("REPLACE"));
      }
      client().send(words.toArray(byte[][]::new));
    }
    client().flush();
    return written;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns one line without its end. All of it must arrive within the timeout. */
  String readLine() throws IOException {
    CompletableFuture<Boolean> timer = startTimer();
    try {
      return client().input().rawLine(MAX_LINE_BYTES);
    } finally {
      timer.complete(false);
    }
  }

  /** Closes the connection after the timeout, unless the caller completes the future first. */
  private CompletableFuture<Boolean> startTimer() {
    CompletableFuture<Boolean> timer = new CompletableFuture<>();
    Futures.whenDone(
        timer.completeOnTimeout(true, timeoutMs, TimeUnit.MILLISECONDS),
        (expired, _) -> {
          if (expired) {
            timedOut = true;
            close();
          }
        });
    return timer;
  }

  /** A socket has no timeout for writes. */
  private final class TimedOutput extends FilterOutputStream {
    TimedOutput(Socket socket) throws IOException {
      super(socket.getOutputStream());
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int left = length; left > 0; left -= WRITE_BYTES) {
        CompletableFuture<Boolean> timer = startTimer();
        try {
          out.write(bytes, offset + length - left, Math.min(left, WRITE_BYTES));
        } finally {
          timer.complete(false);
        }
      }
    }
  }

  /** Ends a delivery whose replies have all arrived, with this database selected. */
  void settled(long newDatabase) {
    database = newDatabase;
    usable = true;
  }

  /** Ends a failed delivery, given whether the target has answered any part of it. */
  void failed(IOException failure, boolean answered) {
    boolean malformed =
        failure instanceof ProtocolException || failure instanceof RespInput.MalformedException;
    worthAnother = !answered && !malformed && !timedOut;
  }

  /** Whether the last delivery received all its replies and nothing else. */
  boolean isUsable() {
    return usable && !timedOut && !client().input().hasBuffered();
  }

  /** Whether the same delivery may be tried on another connection. */
  boolean isWorthAnother() {
    return worthAnother;
  }

  /** Also ends a blocked connect, read or write. */
  void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // The connection is abandoned either way.
    }
  }
}
