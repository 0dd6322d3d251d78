package io.engramdb.node.config;

import io.engramdb.node.base.FeatureVersion;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** The directives for login with OpenID Connect. */
@NullMarked
public final class OidcParameters {
  public static final String ISSUER = "oidc-issuer";
  public static final String AUDIENCE = "oidc-audience";
  public static final String CLAIM = "oidc-claim";
  public static final String USERS = "oidc-users";
  public static final String JWKS_URL = "oidc-jwks-url";
  public static final String CA_CERT = "oidc-ca-cert";
  public static final String JWKS_FILE = "oidc-jwks-file";
  public static final String CA_CERT_FILE = "oidc-ca-cert-file";
  public static final String BEARER_TOKEN_FILE = "oidc-bearer-token-file";

  public static final List<String> CLUSTER_WIDE =
      List.of(ISSUER, AUDIENCE, CLAIM, USERS, JWKS_URL, CA_CERT);

  private static final String SECURE_URL = "an https URL (http only on loopback)";
  private static final String WORD = "[!-~]{1,2048}";

  private OidcParameters() {}

  static void declare(ConfigTable.Builder t) {
    List.of(
            t.row(ISSUER, new Checked(SECURE_URL + " or a name", OidcParameters::isIssuer), ""),
            t.row(AUDIENCE, new AccessParameters.WordList("names of audiences"), ""),
            t.row(CLAIM, new Checked("the name of a claim", name -> name.matches(WORD)), "sub"),
            t.row(USERS, new UserEntries(), ""),
            t.row(JWKS_URL, new Checked(SECURE_URL, url -> url.isEmpty() || isSecure(url)), ""),
            t.row(CA_CERT, new Checked("a PEM file in Base64", OidcParameters::isAuthority), ""))
        .forEach(row -> row.since(FeatureVersion.EXTENDED_TRANSACTIONS).clusterWide());
    // CONFIG SET must not choose which files a node reads and sends to a server.
    List.of(JWKS_FILE, CA_CERT_FILE, BEARER_TOKEN_FILE).forEach(name -> t.text(name, "").atStart());
  }

  /** Whether nobody on the network can replace the keys that this URL serves. */
  public static boolean isSecure(String url) {
    try {
      URI uri = new URI(url);
      String host = uri.getHost();
      return host != null
          && url.matches(WORD)
          && uri.getUserInfo() == null
          && ("https".equals(uri.getScheme())
              || ("http".equals(uri.getScheme())
                  && host.matches("localhost|127(\\.\\d{1,3}){3}|\\[::1]")));
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** The issuer of some Kubernetes clusters is no URL. */
  private static boolean isIssuer(String value) {
    return value.contains("://") ? isSecure(value) : value.isEmpty() || value.matches(WORD);
  }

  private static boolean isAuthority(String value) {
    try {
      return value.isEmpty()
          || !CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(Base64.getDecoder().decode(value)))
              .isEmpty();
    } catch (CertificateException | IllegalArgumentException e) {
      return false;
    }
  }

  private record Checked(String describe, Predicate<String> isValid) implements ParameterType {
    @Override
    public String canonical(String value) throws ConfigException {
      if (!isValid.test(value)) {
        throw new ConfigException("argument must be " + describe);
      }
      return value;
    }
  }

  private static final class UserEntries extends AccessParameters.WordList {
    UserEntries() {
      super("entries USER or USER=VALUE; a VALUE may end with *");
    }

    @Override
    public String canonical(String value) throws ConfigException {
      for (String entry : words(value)) {
        if (!entry.matches("[^=*]+(=([^*]+\\*?|\\*))?")) {
          throw new ConfigException("argument must be " + describe());
        }
      }
      return super.canonical(value);
    }
  }
}
