package io.engramdb.node.oidc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import io.engramdb.node.security.JwtRefusal;
import io.engramdb.node.security.JwtVerifier.Result;
import io.engramdb.node.security.UserRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TokenRulesTest {
  private final ECKey key = TestIssuer.newKey("k");

  private static JWTClaimsSet.Builder claims() {
    return new JWTClaimsSet.Builder()
        .issuer("issuer")
        .audience(List.of("other", "b"))
        .expirationTime(TestIssuer.inSeconds(3600));
  }

  private static Result judge(String token, JWK known, String claim, String... entries) {
    List<TokenRules.Grant> grants = Stream.of(entries).map(TokenRules.Grant::parse).toList();
    IssuerKeys.Snapshot keys = new IssuerKeys.Snapshot(List.of(known.toPublicJWK()), List.of(), "");
    return new TokenRules("issuer", List.of("a", "b"), claim, grants)
        .judge(token, keys, Instant.now());
  }

  private Result judge(JWTClaimsSet.Builder claims, String claim, String... entries) {
    return judge(TestIssuer.sign(key, claims), key, claim, entries);
  }

  @Test
  void entriesMatchAWholeValueOrAPrefix() {
    assertEquals(
        Set.of("ns:cart", "exact", "prefix", "any"),
        judge(
                claims().subject("ns:cart"),
                "sub",
                "ns:cart",
                "exact=ns:cart",
                "prefix=ns:*",
                "any=*",
                "short=ns:car",
                "case=NS:*")
            .users());
    assertEquals(Set.of(), judge(claims(), "sub", "any=*").users());
  }

  @Test
  void aClaimMayBeNestedOrAList() {
    JWTClaimsSet.Builder claims =
        claims()
            .claim("kubernetes.io", Map.of("namespace", "shop"))
            .claim("groups", List.of(7, "Büro Köln"));
    assertEquals(Set.of("app"), judge(claims, "kubernetes.io.namespace", "app=shop").users());
    assertEquals(
        Set.of(UserRegistry.bytesAsText("büro")),
        judge(claims, "groups", "büro=Büro%20Köln", "number=7").users());
  }

  @Test
  void anAddressMustNotBeUnverified() {
    JWTClaimsSet.Builder claims = claims().claim("email", "a@example.com");
    assertNull(judge(claims.claim("email_verified", true), "email").refusal());
    assertEquals(
        JwtRefusal.UNVERIFIED_EMAIL,
        judge(claims.claim("email_verified", "false"), "email").refusal());
  }

  private static Result judgeRsa(JWSAlgorithm used, RSAKey key) throws JOSEException {
    return judge(TestIssuer.sign(used, "k", new RSASSASigner(key), claims()), key, "sub");
  }

  @Test
  void anRsaKeyWorksOnlyWithTheAlgorithmThatItNames() throws JOSEException {
    RSAKey open = new RSAKeyGenerator(2048).keyID("k").generate();
    RSAKey named = new RSAKey.Builder(open).algorithm(JWSAlgorithm.RS256).build();
    assertNull(judgeRsa(JWSAlgorithm.PS256, open).refusal());
    assertNull(judgeRsa(JWSAlgorithm.RS256, named).refusal());
    assertEquals(JwtRefusal.WRONG_ALGORITHM, judgeRsa(JWSAlgorithm.PS256, named).refusal());
  }

  @Test
  void noBeginningOfATokenIsValid() {
    String token = TestIssuer.sign(key, claims());
    assertNull(judge(token, key, "sub").refusal());
    for (int length = 0; length < token.length(); length++) {
      assertNotNull(judge(token.substring(0, length), key, "sub").refusal());
    }
  }
}
