package io.engramdb.node.net;

import io.netty.channel.Channel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.NetUtil;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import org.jspecify.annotations.Nullable;

/** Addresses and descriptors of sockets as Redis shows them. */
final class SocketAddresses {

  private SocketAddresses() {}

  /** {@code ip:port}, IPv6 in brackets; a question mark if it is not known. */
  static String text(@Nullable SocketAddress address) {
    if (!(address instanceof InetSocketAddress inet) || inet.getAddress() == null) {
      return "?:0";
    }
    String host = NetUtil.toAddressString(inet.getAddress());
    if (inet.getAddress() instanceof Inet6Address) {
      int scope = host.indexOf('%');
      host = '[' + (scope < 0 ? host : host.substring(0, scope)) + ']';
    }
    return host + ':' + inet.getPort();
  }

  /** Where a connection comes from; both ends of one over a Unix socket are the socket's file. */
  static String remote(Channel channel) {
    return isOfFile(channel) ? file(channel) : text(channel.remoteAddress());
  }

  static String local(Channel channel) {
    return isOfFile(channel) ? file(channel) : text(channel.localAddress());
  }

  private static String file(Channel channel) {
    return channel.parent().localAddress() + ":0";
  }

  /** Whether a connection came over a Unix socket. */
  static boolean isOfFile(Channel channel) {
    return channel.parent() != null
        && (channel.parent().localAddress() instanceof DomainSocketAddress
            || channel.parent().localAddress() instanceof UnixDomainSocketAddress);
  }

  /** Whether a peer is on this machine, as far as its address says so; unknown ones are not. */
  static boolean isLocal(Channel channel) {
    return isOfFile(channel)
        || channel.remoteAddress() instanceof InetSocketAddress inet
            && inet.getAddress() != null
            && inet.getAddress().isLoopbackAddress();
  }

  /** Number of the socket in the system, or -1. */
  static int descriptor(Channel channel) {
    return channel instanceof UnixChannel unix ? unix.fd().intValue() : -1;
  }
}
