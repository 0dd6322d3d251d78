package io.engramdb.node.server;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.TlsSettings;
import io.engramdb.txlog.api.TlsOptions;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.RatisTxLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Translates the {@code tls-} directives for the log port. */
@NullMarked
final class MemberTlsSettings {
  private static final String MEMBER_AUTHORITY = "tls-cluster-ca-cert-file";

  private MemberTlsSettings() {}

  static TxLogConfig.Tls of(Configuration configuration) throws ConfigException {
    TlsSettings shared = ClientTls.settings(configuration);
    boolean membersOnly = !configuration.text(MEMBER_AUTHORITY).isEmpty();
    List<String> clusterHosts =
        configuration.words("cluster-peers").stream()
            .map(address -> address.replaceFirst(":\\d+$", ""))
            .toList();
    return new TxLogConfig.Tls(
        file(configuration, "tls-cert-file"),
        file(configuration, "tls-key-file"),
        file(configuration, membersOnly ? MEMBER_AUTHORITY : "tls-ca-cert-file"),
        new TlsOptions(
            shared.keyPassword(),
            client(configuration),
            shared.protocols(),
            shared.ciphers(),
            clusterHosts,
            membersOnly));
  }

  /** Applies CONFIG SET to the log port from now on. */
  static void follow(ConfigScope scope, RatisTxLog log) {
    if (!scope.configuration().flag("tls-cluster")) {
      return;
    }
    scope.listen(
        changed -> {
          try {
            log.configureTls(of(changed));
          } catch (IOException e) {
            throw new ConfigException("Unable to update TLS configuration: " + e.getMessage());
          }
        },
        "tls-cert-file",
        "tls-key-file",
        "tls-key-file-pass",
        "tls-ca-cert-file",
        MEMBER_AUTHORITY,
        "tls-client-cert-file",
        "tls-client-key-file",
        "tls-client-key-file-pass",
        "tls-protocols",
        "tls-ciphersuites");
  }

  static TlsOptions.@Nullable Credentials client(Configuration configuration) {
    String certificate = configuration.text("tls-client-cert-file");
    String key = configuration.text("tls-client-key-file");
    String password = configuration.text("tls-client-key-file-pass");
    return certificate.isEmpty()
        ? null
        : new TlsOptions.Credentials(
            Path.of(certificate),
            Path.of(key.isEmpty() ? certificate : key),
            password.isEmpty() ? null : password);
  }

  private static Path file(Configuration configuration, String directive) throws ConfigException {
    String name = configuration.text(directive);
    if (name.isEmpty()) {
      throw new ConfigException("tls-cluster yes needs " + directive);
    }
    return Path.of(name);
  }
}
