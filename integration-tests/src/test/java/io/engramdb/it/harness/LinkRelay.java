package io.engramdb.it.harness;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** The address at which other regions reach a node. While it is cut, it closes all connections. */
@NullMarked
public final class LinkRelay implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final int targetPort;
  private boolean isCut;

  public LinkRelay(int targetPort) throws IOException {
    this.targetPort = targetPort;
    Thread.startVirtualThread(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  public synchronized void setCut(boolean cut) {
    isCut = cut;
    if (cut) {
      sockets.forEach(this::close);
    }
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        connect(listener.accept());
      } catch (IOException closed) {
        return;
      }
    }
  }

  private synchronized void connect(Socket client) {
    if (isCut) {
      close(client);
      return;
    }
    try {
      Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
      forward(client, server);
      forward(server, client);
    } catch (IOException refused) {
      close(client);
    }
  }

  private void forward(Socket from, Socket to) {
    sockets.add(from);
    Thread.startVirtualThread(
        () -> {
          try {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
          } catch (IOException ended) {
            // Either side has gone.
          } finally {
            close(from);
            close(to);
          }
        });
  }

  private void close(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException ignored) {
      // It is closed either way.
    }
  }

  @Override
  public void close() throws IOException {
    setCut(true);
    listener.close();
  }
}
