package io.engramdb.node.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/** Serves a discovery document and keys on loopback, and signs tokens. */
@NullMarked
public final class TestIssuer implements AutoCloseable {
  public static final String AUDIENCE = "engram";
  public static final String SUBJECT = "system:serviceaccount:shop:cart";

  /** The only key at the start. */
  public final ECKey key = newKey("first");

  /** Counts the requests for keys when they arrive. */
  public final AtomicInteger fetches = new AtomicInteger();

  public volatile int status = 200;

  private final HttpServer server;
  private volatile String keys = new JWKSet(key).toString();
  private volatile CompletableFuture<Boolean> mayAnswer = CompletableFuture.completedFuture(true);

  public TestIssuer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/.well-known/openid-configuration",
        exchange ->
            answer(
                exchange,
                JSONObjectUtils.toJSONString(
                    Map.of("issuer", url(), "jwks_uri", url() + "/keys"))));
    server.createContext(
        "/keys",
        exchange -> {
          fetches.incrementAndGet();
          mayAnswer.join();
          answer(exchange, keys);
        });
    server.start();
  }

  private void answer(HttpExchange exchange, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  public static ECKey newKey(String id) {
    try {
      return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
  }

  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  /** The command with which {@link #SUBJECT} may log in as the user {@code app}. */
  public String configSet() {
    return "CONFIG SET oidc-issuer "
        + url()
        + " oidc-audience "
        + AUDIENCE
        + " oidc-users app="
        + SUBJECT;
  }

  /** Replaces the published keys. */
  public void publish(JWK... published) {
    serve(new JWKSet(List.of(published)).toString());
  }

  void serve(String document) {
    keys = document;
  }

  /** Leaves requests for keys unanswered until {@link #resume}. */
  public void hang() {
    mayAnswer = new CompletableFuture<>();
  }

  public void resume() {
    mayAnswer.complete(true);
  }

  public static Date inSeconds(long seconds) {
    return Date.from(Instant.now().plusSeconds(seconds));
  }

  /** The claims of a valid token. */
  public JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer(url())
        .audience(AUDIENCE)
        .subject(SUBJECT)
        .expirationTime(inSeconds(3600));
  }

  public String token() {
    return token(claims());
  }

  public String token(JWTClaimsSet.Builder claims) {
    return sign(key, claims);
  }

  public static String sign(ECKey key, JWTClaimsSet.Builder claims) {
    try {
      return sign(JWSAlgorithm.ES256, key.getKeyID(), new ECDSASigner(key), claims);
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
  }

  public static String sign(
      JWSAlgorithm algorithm, String keyId, JWSSigner signer, JWTClaimsSet.Builder claims)
      throws JOSEException {
    SignedJWT token =
        new SignedJWT(new JWSHeader.Builder(algorithm).keyID(keyId).build(), claims.build());
    token.sign(signer);
    return token.serialize();
  }

  @Override
  public void close() {
    resume();
    server.stop(0);
  }
}
