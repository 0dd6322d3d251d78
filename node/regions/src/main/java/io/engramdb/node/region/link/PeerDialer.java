package io.engramdb.node.region.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionAccess;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.txlog.wire.PemPair;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Connects to the client ports of another region. Any thread; it blocks. */
public record PeerDialer(Configuration configuration) {

  /** For the connection, and for each reply unless the caller changes it. */
  static final int TIMEOUT_MS = 10_000;

  /** The address that an attempt uses. Consecutive attempts go through all of them. */
  static Endpoint address(Region peer, int attempt) {
    return peer.access().addresses().get(Math.floorMod(attempt, peer.access().addresses().size()));
  }

  /** Connects, and logs in as the own region's link user. */
  public RespClient connect(Region own, Region peer, int attempt) throws IOException {
    Endpoint endpoint = address(peer, attempt);
    RegionAccess access = peer.access();
    ServerAddress address =
        new ServerAddress(
            endpoint.host(),
            endpoint.port(),
            access.tls(),
            null,
            own.linkUser(),
            peer.password(),
            textOrNull("bind-source-addr"));
    RespClient client = RespClient.open(address, access.tls() ? tls(access) : null, TIMEOUT_MS);
    try {
      client.logIn(address);
      return client;
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  /** The node's certificate is sent only to a peer that asks for one from its authority. */
  private SSLContext tls(RegionAccess access) throws IOException {
    SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
    String prefix = textOrNull("tls-client-cert-file") == null ? "tls-" : "tls-client-";
    String certificate = textOrNull(prefix + "cert-file");
    String key = textOrNull(prefix + "key-file");
    try {
      if (certificate != null) {
        PemPair pair =
            PemPair.read(Path.of(certificate), Path.of(key == null ? certificate : key))
                .orLastValid();
        builder.keyManager(pair.certificate(), pair.key(), textOrNull(prefix + "key-file-pass"));
        pair.remember();
      }
      if (!access.authority().isEmpty()) {
        builder.trustManager(new ByteArrayInputStream(access.authority().getBytes(UTF_8)));
      }
    } catch (IllegalArgumentException unreadable) {
      throw new IOException("TLS: " + unreadable.getMessage(), unreadable);
    }
    return ((JdkSslContext) builder.build()).context();
  }

  private @Nullable String textOrNull(String directive) {
    String text = configuration.text(directive);
    return text.isEmpty() ? null : text;
  }
}
