package io.engramdb.txlog.api;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The optional settings of TLS between members.
 *
 * @param keyPassword null if the key is not encrypted
 * @param client what the member presents when it connects; null for its server certificate
 * @param protocols empty for TLS 1.2 and 1.3
 * @param cipherSuites empty for the platform's choice
 * @param clusterHosts hosts of other shards' members, as far as they are configured
 * @param membersOnlyAuthority whether the authority signs certificates of members and nobody else
 */
@NullMarked
public record TlsOptions(
    @Nullable String keyPassword,
    @Nullable Credentials client,
    List<String> protocols,
    List<String> cipherSuites,
    List<String> clusterHosts,
    boolean membersOnlyAuthority) {
  public static final TlsOptions DEFAULT =
      new TlsOptions(null, null, List.of(), List.of(), List.of(), false);

  /** A PEM certificate chain and its private key. */
  public record Credentials(Path certificate, Path key, @Nullable String keyPassword) {
    @Override
    public String toString() {
      return "certificate " + certificate + ", key " + key;
    }
  }

  public TlsOptions {
    protocols = protocols.isEmpty() ? List.of("TLSv1.3", "TLSv1.2") : List.copyOf(protocols);
    cipherSuites = List.copyOf(cipherSuites);
    clusterHosts = List.copyOf(clusterHosts);
  }

  /** Leaves out the password. */
  @Override
  public String toString() {
    return "protocols " + protocols + ", cipher suites " + cipherSuites + ", client " + client;
  }
}
