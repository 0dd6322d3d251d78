package io.engramdb.control.console;

import static io.engramdb.control.console.StubProvider.sign;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import io.engramdb.control.TestPlane;
import io.engramdb.control.api.Json;
import io.engramdb.control.http.HttpServer;
import io.engramdb.control.sso.SsoSettings;
import io.engramdb.it.harness.Await;
import io.engramdb.testing.SharedFixture;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Single sign-on over HTTP, with a provider that misbehaves. ConsoleWalkIT has a real one. */
@SharedFixture
@Tag("cluster")
@NullMarked
class SingleSignOnTest {
  private static final String PUBLIC_URL = "https://console.example.com";
  private static final String SECRET = "a-client-secret-of-32-characters";

  private static TestPlane plane;
  private StubProvider provider;
  private HttpServer server;
  private ConsoleClient browser;

  private record Started(String ticket, AuthenticationRequest request) {}

  private interface Signing {
    String token(JWTClaimsSet.Builder claims) throws JOSEException;
  }

  @BeforeAll
  static void openPlane(@TempDir Path directory) throws Exception {
    plane = TestPlane.idle(directory);
  }

  @AfterAll
  static void closePlane() throws Exception {
    plane.close();
  }

  @BeforeEach
  void serve() throws Exception {
    provider = new StubProvider();
    SsoSettings.Claims claims =
        new SsoSettings.Claims("email", "groups", Set.of("admins"), Set.of("staff"));
    SsoSettings settings =
        new SsoSettings(
            PUBLIC_URL, provider.issuer(), "engram", () -> SECRET, null, List.of(), claims);
    server = new HttpServer(plane.plane(), new HttpServer.Listener("127.0.0.1", 0, null), settings);
    browser = new ConsoleClient(server.url()).with("Origin", PUBLIC_URL);
  }

  @AfterEach
  void stop() {
    provider.close();
    server.close();
  }

  @Test
  void actionsAreAuditedUnderThePersonsName() throws Exception {
    String name = "a \"b\"\n<c>";
    HttpResponse<String> response = signOn(claims -> valid(claims.claim("email", name)));
    assertTrue(response.headers().firstValue("Set-Cookie").orElseThrow().endsWith("; Secure"));
    assertTrue(provider.lastTokenRequest.matches("Basic .*code_verifier=.*"));
    browser.inSession(response).call("CreateACL", Map.of("ACLName", "personal"));
    JsonNode log = plane.call("DescribeAuditLog", "{MaxResults: 2}");
    assertEquals(List.of("CreateACL", "SingleSignOn"), log.findValuesAsText("Action"));
    assertEquals(List.of("sso:" + name, "sso:" + name), log.findValuesAsText("AccessKeyId"));
    assertEquals("id-1", log.at("/Entries/1/Request/Subject").asText());

    response = signOn(claims -> valid(claims.claim("email_verified", false)));
    assertEquals("sso:id-1", ConsoleClient.json(response).path("AccessKeyId").asText());
    assertEquals(403, browser.with("Origin", PUBLIC_URL + ":1").post("sso/start", "").statusCode());
  }

  @Test
  void groupsGiveRoles() throws Exception {
    ConsoleClient reader = browser.inSession(signOn(c -> valid(c.claim("groups", "staff"))));
    assertEquals(200, reader.status("DescribeClusters", Map.of()));
    assertEquals(403, reader.status("CreateACL", Map.of("ACLName", "denied")));
    for (Object groups : List.of(List.of("Admins", 1), List.of(), Map.of("admins", true))) {
      assertRefused("NoMatchingGroup", signOn(claims -> valid(claims.claim("groups", groups))));
    }
    Signing withoutGroups = claims -> valid(claims.claim("groups", null));
    assertRefused("NoMatchingGroup", signOn(withoutGroups));
    provider.userInfo = Map.of("sub", "id-1", "groups", List.of("staff"));
    assertEquals("read-only", ConsoleClient.json(signOn(withoutGroups)).path("Role").asText());
    provider.userInfo = Map.of("sub", "id-2", "groups", List.of("admins"));
    assertRefused("InvalidToken", signOn(withoutGroups));
  }

  @Test
  void badTokensAreRefusedAndAudited() throws Exception {
    ECKey forged = new ECKeyGenerator(Curve.P_256).keyID(provider.key.getKeyID()).generate();
    JWSSigner unannounced = new ECDSASigner(new ECKeyGenerator(Curve.P_384).generate());
    long past = Instant.now().getEpochSecond() - 120;
    assertRefused("ExpiredToken", signOn(claims -> valid(claims.claim("exp", past))));
    assertRefused("UnsignedToken", signOn(claims -> new PlainJWT(claims.build()).serialize()));
    assertRefused("WrongAlgorithm", signOn(with(JWSAlgorithm.HS256, new MACSigner(SECRET))));
    assertRefused("WrongAlgorithm", signOn(with(JWSAlgorithm.ES384, unannounced)));
    assertRefused("WrongSignature", signOn(claims -> sign(claims, forged)));
    assertRefused("WrongIssuer", signOn(claims -> valid(claims.issuer("https://example.com"))));
    assertRefused("WrongAudience", signOn(claims -> valid(claims.audience("other"))));
    assertRefused(
        "WrongAudience",
        signOn(c -> valid(c.audience(List.of("engram", "other")).claim("azp", "other"))));
    assertRefused("WrongNonce", signOn(claims -> valid(claims.claim("nonce", "other"))));
    assertRefused("WrongNonce", signOn(claims -> valid(claims.claim("nonce", null))));
    assertRefused("InvalidToken", signOn(claims -> valid(claims.subject(null))));
    assertRefused("InvalidToken", signOn(claims -> valid(claims.subject(" "))));
    assertRefused("InvalidToken", signOn(claims -> valid(claims.claim("exp", null))));
    assertRefused("InvalidToken", signOn(_ -> "not a token"));
  }

  @Test
  void keysAreCachedAndRotate() throws Exception {
    ECKey withdrawn = provider.key;
    assertEquals(200, signOn(this::valid).statusCode());
    assertEquals(200, signOn(this::valid).statusCode());
    assertEquals(1, provider.keyRequests.get());
    provider.key = StubProvider.newKey();
    assertEquals(200, signOn(this::valid).statusCode());
    assertRefused("UnknownKey", signOn(claims -> sign(claims, withdrawn)));
  }

  @Test
  void aCodeWorksOnceAndOnlyInItsOwnTab() throws Exception {
    Started first = start();
    Started second = start();
    prepareToken(first, this::valid);
    assertRefused("WrongState", finish(new Started(second.ticket(), first.request())));
    assertRefused("WrongState", browser.post("sso/finish", "{}"));
    assertEquals("", provider.lastTokenRequest);
    assertEquals(200, finish(first).statusCode());
    assertRefused("ReplayedCode", finish(first));
    assertRefused("WrongNonce", finish(second));
    provider.tokenResponse = Map.of("error", "invalid_grant");
    assertRefused("InvalidCode", finish(start()));
    provider.tokenResponse = Map.of("error", "invalid_client", "error_description", SECRET);
    assertRefused("ProviderRefused", finish(start()));
  }

  @Test
  void aProviderMustNameItselfAndUseHttps() throws Exception {
    provider.metadata.put("issuer", provider.issuer() + "/");
    assertRefused("ProviderUnavailable", browser.post("sso/start", ""));
    awaitStartFailure("but --oidc-issuer is");
    provider.metadata.put("issuer", provider.issuer().toString());
    provider.metadata.put("authorization_endpoint", "javascript:alert(1)");
    awaitStartFailure("authorization_endpoint must be an HTTPS URL");
  }

  /** More sign-ins wait than the server has threads. */
  @Test
  @Tag("long")
  void aHangingProviderHoldsUpNothingElse() throws Exception {
    ConsoleClient person = browser.inSession(signOn(this::valid));
    Started stranger = start();
    Started patient = start();
    provider.tokenResponse = Map.of("error", "invalid_grant");
    provider.available = new CompletableFuture<>();
    try (ExecutorService strangers = Executors.newVirtualThreadPerTaskExecutor()) {
      Callable<HttpResponse<String>> request = () -> finish(stranger);
      List<Future<HttpResponse<String>>> waiting =
          Stream.generate(() -> strangers.submit(request)).limit(300).toList();
      Await.until(
          "the first timeout",
          Duration.ofMinutes(1),
          () -> waiting.stream().anyMatch(Future::isDone));
      assertEquals(200, person.status("DescribeClusters", Map.of()));
      browser.signedIn(plane.keyId(), plane.secret()).call("DescribeClusters", Map.of());
      provider.available.complete(false);
      for (Future<HttpResponse<String>> each : waiting) {
        assertEquals(503, each.get().statusCode());
      }
    }
    provider.available = CompletableFuture.completedFuture(true);
    prepareToken(patient, this::valid);
    assertEquals(200, finish(patient).statusCode());
  }

  private void awaitStartFailure(String text) {
    Await.until(
        text, Duration.ofMinutes(1), () -> browser.post("sso/start", "").body().contains(text));
  }

  private String valid(JWTClaimsSet.Builder claims) throws JOSEException {
    return sign(claims, provider.key);
  }

  private static Signing with(JWSAlgorithm algorithm, JWSSigner signer) {
    return claims -> {
      SignedJWT token = new SignedJWT(new JWSHeader(algorithm), claims.build());
      token.sign(signer);
      return token.serialize();
    };
  }

  private HttpResponse<String> signOn(Signing signing) throws Exception {
    Started started = start();
    prepareToken(started, signing);
    return finish(started);
  }

  private Started start() throws Exception {
    JsonNode redirect = ConsoleClient.json(browser.post("sso/start", ""));
    return new Started(
        redirect.path("Ticket").asText(),
        AuthenticationRequest.parse(URI.create(redirect.path("Url").asText())));
  }

  private void prepareToken(Started started, Signing signing) throws JOSEException {
    long now = Instant.now().getEpochSecond();
    JWTClaimsSet.Builder claims =
        new JWTClaimsSet.Builder()
            .issuer(provider.issuer().toString())
            .audience("engram")
            .subject("id-1")
            .claim("iat", now)
            .claim("exp", now + 600)
            .claim("nonce", started.request().getNonce().getValue())
            .claim("email", "person@example.com")
            .claim("groups", List.of("staff", "admins"));
    provider.tokenResponse =
        Map.of("token_type", "Bearer", "access_token", "access", "id_token", signing.token(claims));
  }

  private HttpResponse<String> finish(Started started) throws Exception {
    String state = started.request().getState().getValue();
    return browser.post(
        "sso/finish", Json.write(Map.of("Ticket", started.ticket(), "State", state, "Code", "c")));
  }

  private static void assertRefused(String cause, HttpResponse<String> response) throws Exception {
    assertEquals(
        cause, Json.MAPPER.readTree(response.body()).path("__type").asText(), response.body());
    assertTrue(response.headers().firstValue("Set-Cookie").isEmpty());
    JsonNode log = plane.call("DescribeAuditLog", "{Succeeded: false}");
    assertTrue(log.findValuesAsText("Outcome").contains(cause), log::toString);
    assertFalse((log + response.body()).contains(SECRET));
  }
}
