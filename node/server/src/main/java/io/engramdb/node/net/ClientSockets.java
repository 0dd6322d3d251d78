package io.engramdb.node.net;

import io.netty.channel.Channel;
import io.netty.channel.unix.Socket;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open client sockets, which another thread can disconnect while the event loop is stuck. */
public final class ClientSockets {
  private static final Logger LOG = LoggerFactory.getLogger(ClientSockets.class);

  private final Set<Channel> channels = ConcurrentHashMap.newKeySet();

  @SuppressWarnings("FutureReturnValueIgnored") // addListener returns its receiver.
  void add(Channel channel) {
    channels.add(channel);
    channel.closeFuture().addListener(_ -> channels.remove(channel));
  }

  /**
   * Ends every connection now, whether its client is reading or writing. The event loop releases
   * the descriptors when it resumes. The NIO transport does not expose its sockets, so its clients
   * are disconnected only then.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The caller must not wait for the event loop.
  public void disconnectAll() {
    for (Channel channel : Set.copyOf(channels)) {
      channels.remove(channel);
      if (channel instanceof UnixChannel unix && unix.fd() instanceof Socket socket) {
        try {
          reset(socket);
        } catch (IOException | IllegalStateException disconnected) {
          LOG.debug("{} is already disconnected", channel, disconnected);
        }
      }
      channel.close();
    }
  }

  /**
   * A TCP shutdown would not release a client that is blocked in a write: the receive window stays
   * closed, even after the socket is closed.
   */
  private static void reset(Socket socket) throws IOException {
    try {
      if (socket.isOpen()) {
        socket.disconnect();
      }
    } catch (IOException _) {
      // A Unix socket cannot be reset, but its shutdown releases a writer too.
      socket.shutdown();
    }
  }
}
