package io.engramdb.control.console;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.engramdb.control.api.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/** An identity provider that answers as a test says, also as no real one would. */
@NullMarked
final class StubProvider implements AutoCloseable {
  final Map<String, Object> metadata = new ConcurrentHashMap<>();
  final AtomicInteger keyRequests = new AtomicInteger();
  volatile ECKey key = newKey();
  volatile Map<String, String> tokenResponse = Map.of();
  volatile Map<String, Object> userInfo = Map.of("sub", "id-1");
  volatile String lastTokenRequest = "";

  /** Responses wait for this. */
  volatile CompletableFuture<Boolean> available = CompletableFuture.completedFuture(true);

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1000);

  StubProvider() throws IOException, JOSEException {
    server.setExecutor(Thread::startVirtualThread);
    server.createContext("/", this::answer);
    server.start();
    metadata.putAll(
        Map.of(
            "issuer", issuer().toString(),
            "authorization_endpoint", issuer() + "/auth",
            "token_endpoint", issuer() + "/token",
            "userinfo_endpoint", issuer() + "/me",
            "jwks_uri", issuer() + "/keys",
            "subject_types_supported", List.of("public"),
            "id_token_signing_alg_values_supported", List.of("ES256", "HS256", "none")));
  }

  static ECKey newKey() throws JOSEException {
    return new ECKeyGenerator(Curve.P_256).keyID(UUID.randomUUID().toString()).generate();
  }

  static String sign(JWTClaimsSet.Builder claims, ECKey key) throws JOSEException {
    JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build();
    SignedJWT token = new SignedJWT(header, claims.build());
    token.sign(new ECDSASigner(key));
    return token.serialize();
  }

  URI issuer() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      Map<String, ?> body =
          switch (exchange.getRequestURI().getPath()) {
            case "/token" -> {
              lastTokenRequest =
                  exchange.getRequestHeaders().getFirst("Authorization")
                      + " "
                      + new String(
                          exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
              yield tokenResponse;
            }
            case "/keys" -> {
              keyRequests.incrementAndGet();
              yield new JWKSet(key).toJSONObject();
            }
            case "/me" -> userInfo;
            default -> metadata;
          };
      int status = available.join() ? (body.containsKey("error") ? 400 : 200) : 503;
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(Json.MAPPER.writeValueAsBytes(body));
    }
  }

  @Override
  public void close() {
    available.complete(false);
    server.stop(0);
  }
}
