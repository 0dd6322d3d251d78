package io.engramdb.node.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.OidcParameters;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.text.ParseException;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Where an issuer's public keys come from: a file, a URL, or the URL in its discovery document.
 * Each fetch reads the files again, because Kubernetes replaces them. Absent values are empty.
 */
record KeySource(
    String issuer,
    String jwksUrl,
    String jwksFile,
    String caCert,
    String caCertFile,
    String bearerTokenFile) {

  private static final int MAX_BYTES = 1 << 20;
  private static final int TIMEOUT_SECONDS = 10;

  static KeySource of(Configuration configuration) {
    return new KeySource(
        configuration.text(OidcParameters.ISSUER),
        configuration.text(OidcParameters.JWKS_URL),
        configuration.text(OidcParameters.JWKS_FILE),
        configuration.text(OidcParameters.CA_CERT),
        configuration.text(OidcParameters.CA_CERT_FILE),
        configuration.text(OidcParameters.BEARER_TOKEN_FILE));
  }

  /** Blocks. The exception's message is meant for the operator of the node. */
  JWKSet fetch() throws IOException, InterruptedException {
    try {
      return JWKSet.parse(jwksFile.isEmpty() ? download() : new String(read(jwksFile), UTF_8));
    } catch (ParseException e) {
      throw new IOException("the keys or the discovery document are invalid: " + e.getMessage(), e);
    } catch (GeneralSecurityException e) {
      throw new IOException("the certificate authority is invalid: " + e.getMessage(), e);
    }
  }

  private String download()
      throws IOException, InterruptedException, ParseException, GeneralSecurityException {
    HttpClient client =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(trust()).build();
    try {
      return get(client, jwksUrl.isEmpty() ? discover(client) : jwksUrl);
    } finally {
      client.shutdownNow();
    }
  }

  private String discover(HttpClient client)
      throws IOException, InterruptedException, ParseException {
    String url = issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration";
    Map<String, Object> document = JSONObjectUtils.parse(get(client, url));
    String named = JSONObjectUtils.getString(document, "issuer");
    if (!issuer.equals(named)) {
      throw new IOException(url + " names another issuer: " + named);
    }
    String keys = JSONObjectUtils.getString(document, "jwks_uri");
    if (keys == null) {
      throw new IOException(url + " has no jwks_uri");
    }
    return keys;
  }

  private String get(HttpClient client, String url) throws IOException, InterruptedException {
    if (!OidcParameters.isSecure(url)) {
      throw new IOException(url + " is no https URL; set " + OidcParameters.JWKS_URL);
    }
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url))
            .header("Accept", "application/json, application/jwk-set+json");
    if (!bearerTokenFile.isEmpty()) {
      request.header("Authorization", "Bearer " + bearerToken(url));
    }
    try {
      // A request's own timeout would not cover the body.
      HttpResponse<String> response =
          client
              .sendAsync(request.build(), BodyHandlers.limiting(BodyHandlers.ofString(), MAX_BYTES))
              .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      if (response.statusCode() != 200) {
        throw new IOException(url + " answers with status " + response.statusCode());
      }
      return response.body();
    } catch (ExecutionException e) {
      throw new IOException(url + ": " + e.getCause(), e);
    } catch (TimeoutException e) {
      throw new IOException(url + " has not answered within " + TIMEOUT_SECONDS + " s", e);
    }
  }

  /** CONFIG SET can change the URL, so only the node's own file decides who gets the token. */
  private String bearerToken(String url) throws IOException {
    if (caCertFile.isEmpty() || !url.startsWith("https:")) {
      throw new IOException(
          OidcParameters.BEARER_TOKEN_FILE + " needs https and " + OidcParameters.CA_CERT_FILE);
    }
    String token = new String(read(bearerTokenFile), UTF_8).strip();
    if (!token.matches("[!-~]+")) {
      // The HTTP client's own message would quote it.
      throw new IOException(bearerTokenFile + " must hold one token");
    }
    return token;
  }

  private SSLContext trust() throws IOException, GeneralSecurityException {
    if (caCertFile.isEmpty() && caCert.isEmpty()) {
      return SSLContext.getDefault();
    }
    byte[] pem = caCertFile.isEmpty() ? Base64.getDecoder().decode(caCert) : read(caCertFile);
    KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
    authorities.load(null, null);
    for (Certificate certificate :
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(pem))) {
      authorities.setCertificateEntry(Integer.toString(authorities.size()), certificate);
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(authorities);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  private static byte[] read(String file) throws IOException {
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      return in.readNBytes(MAX_BYTES);
    } catch (IOException e) {
      throw new IOException("cannot read " + file + ": " + e, e);
    }
  }
}
