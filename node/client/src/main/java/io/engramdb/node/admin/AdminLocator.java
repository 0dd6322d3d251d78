package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.AdminEndpoint;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.replication.RespClient;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullMarked;

/** Finds a member's admin API from an address that is either its client port or its admin port. */
@NullMarked
final class AdminLocator {

  static final int CONNECT_TIMEOUT_MS = 5000;

  /** Includes the time that a member needs to load gRPC. */
  private static final int OPEN_TIMEOUT_MS = 20_000;

  private AdminLocator() {}

  static AdminEndpoint locate(String host, int port, AdminCredentials credentials) {
    String address = NetUtil.toSocketAddressString(host, port);
    AdminEndpoint direct =
        AdminEndpoint.newBuilder().setPort(port).setTls(credentials.tls()).build();
    try (Socket plain = connect(host, port)) {
      Socket socket = credentials.tls() ? handshake(plain, host, port, credentials) : plain;
      if (socket instanceof SSLSocket tls
          && ApplicationProtocolNames.HTTP_2.equals(tls.getApplicationProtocol())) {
        return direct;
      }
      // No password is sent before the protocol is known. An HTTP/2 server starts with a SETTINGS
      // frame, whose first byte is zero. Unlike PING, RESET needs no login, so a managed cluster
      // answers it while it is full or an application has paused it.
      socket.getOutputStream().write("RESET\r\n".getBytes(StandardCharsets.US_ASCII));
      int first = socket.getInputStream().read();
      if (first == 0) {
        return direct;
      }
      if (first != '+' && first != '-') {
        throw new IOException(
            "this is no client or admin port, or it requires "
                + (credentials.tls() ? "a client certificate" : "TLS"));
      }
      socket.setSoTimeout(OPEN_TIMEOUT_MS);
      return request(RespClient.over(socket), credentials);
    } catch (RespClient.ErrorReply e) {
      throw new AdminException(
          reason(String.valueOf(e.getMessage())), "cannot use the admin API of " + address, e);
    } catch (IOException e) {
      throw new AdminException(Reason.UNAVAILABLE, "cannot connect to " + address, e);
    }
  }

  /** Connects to the first of the host's addresses that accepts. */
  static Socket connect(String host, int port) throws IOException {
    IOException failure = new IOException("the host has no address");
    for (InetAddress candidate : InetAddress.getAllByName(host)) {
      Socket socket = new Socket();
      try {
        socket.connect(new InetSocketAddress(candidate, port), CONNECT_TIMEOUT_MS);
        socket.setSoTimeout(CONNECT_TIMEOUT_MS);
        return socket;
      } catch (IOException e) {
        socket.close();
        failure = e;
      }
    }
    throw failure;
  }

  private static Socket handshake(Socket plain, String host, int port, AdminCredentials credentials)
      throws IOException {
    SSLSocket socket =
        (SSLSocket)
            credentials
                .tlsContext()
                .context()
                .getSocketFactory()
                .createSocket(plain, host, port, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    parameters.setApplicationProtocols(new String[] {ApplicationProtocolNames.HTTP_2});
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private static AdminEndpoint request(RespClient client, AdminCredentials credentials)
      throws IOException {
    if (client.input().line().startsWith("DENIED")) {
      throw new IOException("protected-mode allows only connections over loopback");
    }
    if (credentials.hasLogin()) {
      client.call("AUTH", credentials.loginName(), credentials.loginPassword());
    }
    if (client.ask("ENGRAM", "ADMIN") instanceof List<?> fields
        && fields.size() >= 6
        && fields.get(1) instanceof byte[] host
        && fields.get(3) instanceof Long port
        && fields.get(5) instanceof Long tls) {
      return AdminEndpoint.newBuilder()
          .setHost(new String(host, StandardCharsets.UTF_8))
          .setPort(port.intValue())
          .setTls(tls != 0)
          .build();
    }
    throw new IOException("unexpected reply to ENGRAM ADMIN");
  }

  private static Reason reason(String error) {
    return switch (error.split(" ", 2)[0]) {
      case "NOAUTH", "WRONGPASS" -> Reason.UNAUTHENTICATED;
      case "NOPERM" -> Reason.PERMISSION_DENIED;
      case "ERR" -> Reason.NO_ADMIN_API;
      default -> Reason.UNAVAILABLE;
    };
  }
}
