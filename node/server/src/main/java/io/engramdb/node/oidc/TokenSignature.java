package io.engramdb.node.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.SignedJWT;
import io.engramdb.node.security.JwtRefusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks a token's signature. Keys that a token itself contains or links to are ignored. */
final class TokenSignature {
  private static final int MIN_RSA_BITS = 2048;
  private static final List<JWSAlgorithm> CURVE_ALGORITHMS =
      List.of(JWSAlgorithm.ES256, JWSAlgorithm.ES384, JWSAlgorithm.ES512);

  private TokenSignature() {}

  /** Excludes HMAC, with which anybody who knows the public key could sign. */
  static boolean supports(JWSAlgorithm algorithm) {
    return JWSAlgorithm.Family.RSA.contains(algorithm) || CURVE_ALGORITHMS.contains(algorithm);
  }

  /** Returns null if one of the issuer's keys has signed the token. */
  static @Nullable JwtRefusal check(SignedJWT token, IssuerKeys.Snapshot issuer) {
    String id = token.getHeader().getKeyID();
    List<JWK> named =
        issuer.keys().stream()
            .filter(key -> id == null || id.equals(key.getKeyID()))
            .filter(key -> key.getKeyUse() == null || key.getKeyUse().equals(KeyUse.SIGNATURE))
            .toList();
    List<JWK> suitable =
        named.stream().filter(key -> suits(key, token.getHeader().getAlgorithm())).toList();
    if (suitable.stream().anyMatch(key -> hasSigned(key, token))) {
      return null;
    }
    if (id == null || named.isEmpty()) {
      return id != null && issuer.withdrawn().contains(id)
          ? JwtRefusal.WITHDRAWN_KEY
          : JwtRefusal.UNKNOWN_KEY;
    }
    return suitable.isEmpty() ? JwtRefusal.WRONG_ALGORITHM : JwtRefusal.WRONG_SIGNATURE;
  }

  private static boolean suits(JWK key, JWSAlgorithm algorithm) {
    if (key.getAlgorithm() != null && !key.getAlgorithm().equals(algorithm)) {
      return false;
    }
    return CURVE_ALGORITHMS.contains(algorithm)
        ? key instanceof ECKey ec && Curve.forJWSAlgorithm(algorithm).contains(ec.getCurve())
        : key instanceof RSAKey && key.size() >= MIN_RSA_BITS;
  }

  private static boolean hasSigned(JWK key, SignedJWT token) {
    try {
      return token.verify(
          key instanceof ECKey ec ? new ECDSAVerifier(ec) : new RSASSAVerifier(key.toRSAKey()));
    } catch (JOSEException unusableKey) {
      return false;
    }
  }
}
