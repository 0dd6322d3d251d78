package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Reason;
import io.grpc.Metadata;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How a client connects and logs in.
 *
 * @param tls whether all connections must use TLS; an admin port may ask for it regardless
 * @param authority the CA to trust; null for the JVM's default
 * @param key the key of the client certificate; null if it is in the certificate's file
 */
@NullMarked
public record AdminCredentials(
    @Nullable String user,
    @Nullable String password,
    boolean tls,
    @Nullable Path authority,
    @Nullable Path certificate,
    @Nullable Path key) {

  boolean hasLogin() {
    return user != null || password != null;
  }

  String loginName() {
    return user == null ? "default" : user;
  }

  String loginPassword() {
    return password == null ? "" : password;
  }

  Metadata headers() {
    Metadata headers = new Metadata();
    if (hasLogin()) {
      String login = loginName().replace(':', ' ') + ":" + loginPassword();
      headers.put(
          AdminProtocol.AUTHORIZATION,
          AdminProtocol.SCHEME
              + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
    }
    return headers;
  }

  /** Returns the same trust and client certificate for a connection to a client port. */
  public SSLContext sslContext() {
    return tlsContext().context();
  }

  JdkSslContext tlsContext() {
    try {
      SslContextBuilder builder =
          SslContextBuilder.forClient()
              .sslProvider(SslProvider.JDK)
              .endpointIdentificationAlgorithm("HTTPS")
              .applicationProtocolConfig(AdminProtocol.HTTP2);
      if (authority != null) {
        builder.trustManager(authority.toFile());
      }
      if (certificate != null) {
        builder.keyManager(certificate.toFile(), (key == null ? certificate : key).toFile());
      }
      return (JdkSslContext) builder.build();
    } catch (SSLException | IllegalArgumentException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "cannot load the TLS files", e);
    }
  }

  @Override
  public String toString() {
    return "AdminCredentials[user=" + loginName() + ", tls=" + tls + "]";
  }
}
