package io.engramdb.node.server;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.TlsContexts;
import io.engramdb.node.net.TlsSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The certificates of a process's client ports, reloaded when files or directives change. */
public final class ClientTls implements AutoCloseable {
  private static final long CERTIFICATE_WATCH_MS = 5000;

  private final Configuration configuration;
  private volatile @Nullable TlsContexts tls;

  ClientTls(Configuration configuration) {
    this.configuration = configuration;
    configuration.listen(
        _ -> followCertificates(),
        "tls-cert-file",
        "tls-key-file",
        "tls-key-file-pass",
        "tls-ca-cert-file",
        "tls-auth-clients",
        "tls-protocols",
        "tls-ciphersuites");
  }

  /** Loads the certificates on first use. */
  synchronized TlsContexts contexts() throws IOException {
    TlsContexts contexts = tls;
    if (contexts == null) {
      contexts = new TlsContexts(settings(configuration));
      contexts.watch(CERTIFICATE_WATCH_MS);
      tls = contexts;
    }
    return contexts;
  }

  private void followCertificates() throws ConfigException {
    TlsContexts contexts = tls;
    if (contexts == null) {
      return;
    }
    try {
      contexts.configure(settings(configuration));
    } catch (IOException e) {
      throw new ConfigException("Unable to update TLS configuration: " + e.getMessage());
    }
  }

  /** When the certificate that clients get expires; null without TLS. */
  public @Nullable Instant certificateExpiry() {
    TlsContexts contexts = tls;
    return contexts == null ? null : contexts.expiry();
  }

  static TlsSettings settings(Configuration configuration) {
    String password = configuration.text("tls-key-file-pass");
    String authorities = configuration.text("tls-ca-cert-file");
    return new TlsSettings(
        Path.of(configuration.text("tls-cert-file")),
        Path.of(configuration.text("tls-key-file")),
        password.isEmpty() ? null : password,
        authorities.isEmpty() ? null : Path.of(authorities),
        TlsSettings.ClientCertificate.of(configuration.text("tls-auth-clients")),
        configuration.words("tls-protocols"),
        List.of(configuration.text("tls-ciphersuites").split("[:\\s]+")).stream()
            .filter(name -> !name.isEmpty())
            .toList());
  }

  @Override
  public void close() {
    TlsContexts contexts = tls;
    if (contexts != null) {
      contexts.close();
    }
  }
}
