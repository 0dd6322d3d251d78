package io.engramdb.node.sim;

import io.engramdb.node.command.Args;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/** A worker's blocking socket to a simulated node. */
final class SimSocket extends Socket implements SimConnection.Peer {
  private final SimWorkers workers;
  private final SimConnection connection;
  private final ToLongFunction<String> delayNanos;
  private final ArrayDeque<ByteBuffer> input = new ArrayDeque<>();
  private CompletableFuture<Void> readable = new CompletableFuture<>();
  private int timeoutMs;
  private boolean ended;

  /** Connects. The function delays requests, given their text. */
  SimSocket(SimNode from, SimNode to, int timeoutMs, ToLongFunction<String> delayNanos) {
    workers = from.workers();
    this.timeoutMs = timeoutMs;
    this.delayNanos = delayNanos;
    connection = to.connect(this);
  }

  @Override
  public boolean received(byte[] bytes) {
    input.add(ByteBuffer.wrap(bytes));
    readable.complete(null);
    return true;
  }

  @Override
  public void replied(Object reply) {
    throw new AssertionError("replies are not parsed");
  }

  @Override
  public void disconnected() {
    ended = true;
    readable.complete(null);
  }

  @Override
  public InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        if (input.isEmpty() && !ended) {
          readable = new CompletableFuture<>();
          workers.blockFor(readable, timeoutMs);
        }
        ByteBuffer next = input.peek();
        if (next == null) {
          throw ended ? new IOException("connection reset") : new SocketTimeoutException("timeout");
        }
        int count = Math.min(length, next.remaining());
        if (!next.get(into, offset, count).hasRemaining()) {
          input.remove();
        }
        return count;
      }
    };
  }

  @Override
  public OutputStream getOutputStream() {
    return new ByteArrayOutputStream() {
      @Override
      public void flush() {
        for (Object request : SimReply.parse(buf, count, new int[1])) {
          connection.delayRequests(delayNanos.applyAsLong(request.toString()));
          connection.send(
              Args.of(((List<?>) request).stream().map(String::valueOf).toArray(String[]::new)),
              () -> {});
        }
        reset();
      }
    };
  }

  @Override
  public int getSoTimeout() {
    return timeoutMs;
  }

  @Override
  public void setSoTimeout(int ms) {
    timeoutMs = ms;
  }

  @Override
  public void close() {
    connection.abandon();
  }
}
