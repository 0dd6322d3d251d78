package io.engramdb.node.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Passes bytes between clients and a server, until a connection is cut. */
final class CutRelay implements AutoCloseable {
  private final ServerSocket listening = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
  private volatile int to;

  /** Bytes that a connection may bring to a client; cut then. */
  private final long limitBytes;

  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicInteger accepted = new AtomicInteger();

  /** While set, new connections are closed at once. */
  volatile boolean refusing;

  /** Delays the bytes of new connections in each direction. */
  volatile long delayMs;

  /** Where the output of these server sockets goes instead of to their clients. */
  private final Map<Socket, OutputStream> dropping = new ConcurrentHashMap<>();

  CutRelay(int to, long limitBytes) throws IOException {
    this.to = to;
    this.limitBytes = limitBytes;
    Thread.ofVirtual().start(this::accept);
  }

  int port() {
    return listening.getLocalPort();
  }

  /** Connections so far. */
  int accepted() {
    return accepted.get();
  }

  private void accept() {
    try {
      while (true) {
        connect(listening.accept());
      }
    } catch (IOException closed) {
      // The relay was closed.
    }
  }

  private void connect(Socket client) throws IOException {
    Socket server;
    try {
      server = new Socket(InetAddress.getLoopbackAddress(), to);
    } catch (IOException down) {
      client.close();
      return;
    }
    sockets.add(client);
    sockets.add(server);
    if (refusing) {
      cut();
      return;
    }
    accepted.incrementAndGet();
    if (delayMs > 0) {
      Thread.ofVirtual().start(() -> passLate(client, server));
      Thread.ofVirtual().start(() -> passLate(server, client));
    } else {
      Thread.ofVirtual().start(() -> pass(client, server, Long.MAX_VALUE));
      Thread.ofVirtual().start(() -> pass(server, client, limitBytes));
    }
  }

  private void passLate(Socket from, Socket into) {
    byte[] buffer = new byte[1 << 16];
    try (from;
        into;
        ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor()) {
      into.setTcpNoDelay(true);
      InputStream in = from.getInputStream();
      for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
        byte[] bytes = Arrays.copyOf(buffer, count);
        var _ = writer.schedule(() -> write(into, bytes), delayMs, TimeUnit.MILLISECONDS);
      }
    } catch (IOException cut) {
      // Either side has gone, and the other one is closed with it.
    }
  }

  private static int write(Socket into, byte[] bytes) throws IOException {
    into.getOutputStream().write(bytes);
    return bytes.length;
  }

  private void pass(Socket from, Socket into, long limit) {
    byte[] buffer = new byte[1 << 14];
    long left = limit;
    try (from;
        into) {
      InputStream in = from.getInputStream();
      OutputStream out = into.getOutputStream();
      while (left > 0) {
        int count = in.read(buffer, 0, (int) Math.min(buffer.length, left));
        if (count < 0) {
          return;
        }
        dropping.getOrDefault(from, out).write(buffer, 0, count);
        left -= count;
      }
    } catch (IOException cut) {
      // Either side has gone, and the other one is closed with it.
    }
  }

  /** The present connections bring their clients nothing more. Returns what they miss. */
  ByteArrayOutputStream dropOutput() {
    ByteArrayOutputStream dropped = new ByteArrayOutputStream();
    sockets.stream()
        .filter(each -> each.getPort() == to)
        .forEach(each -> dropping.put(each, dropped));
    return dropped;
  }

  /** Cuts every connection there is. */
  void cut() throws IOException {
    for (Socket each : Set.copyOf(sockets)) {
      sockets.remove(each);
      each.close();
    }
  }

  /** Cuts every connection; the next ones lead to another server. */
  void redirect(int port) throws IOException {
    to = port;
    cut();
  }

  @Override
  public void close() throws IOException {
    listening.close();
    cut();
  }
}
