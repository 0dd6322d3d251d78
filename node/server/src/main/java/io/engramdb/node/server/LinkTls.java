package io.engramdb.node.server;

import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.LinkDialer;
import io.engramdb.node.net.TlsSettings;
import io.engramdb.txlog.api.TlsOptions;
import io.engramdb.txlog.wire.PemPair;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** TLS for connections to the client ports of other nodes. Reloads with the server certificate. */
@NullMarked
final class LinkTls implements LinkDialer.Tls {
  private final Configuration configuration;
  private final ClientTls serverTls;
  private @Nullable SslContext loadedWith;
  private @Nullable SslContext context;

  LinkTls(Configuration configuration, ClientTls serverTls) {
    this.configuration = configuration;
    this.serverTls = serverTls;
  }

  @Override
  public SslContext current() throws IOException {

    SslContext server = serverTls.contexts().current();
    if (!server.equals(loadedWith)) {
      try {
        context = load();
      } catch (IllegalArgumentException unreadable) {
        throw new IOException(unreadable.getMessage(), unreadable);
      }
      loadedWith = server;
    }
    return Objects.requireNonNull(context);
  }

  private SslContext load() throws IOException {
    TlsSettings settings = ClientTls.settings(configuration);
    TlsOptions.Credentials own =
        Objects.requireNonNullElse(
            MemberTlsSettings.client(configuration),
            new TlsOptions.Credentials(
                settings.certificate(), settings.key(), settings.keyPassword()));
    PemPair pair = PemPair.read(own.certificate(), own.key()).orLastValid();
    SslContextBuilder builder =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .endpointIdentificationAlgorithm("HTTPS")
            .protocols(settings.protocols())
            .keyManager(pair.certificate(), pair.key(), own.keyPassword());
    pair.remember();
    String members = configuration.text("tls-cluster-ca-cert-file");
    Path authority = members.isEmpty() ? settings.authorities() : Path.of(members);
    if (authority != null) {
      builder.trustManager(authority.toFile());
    }
    return builder.build();
  }
}
