package io.engramdb.control.sso;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.BadJWSException;
import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.engramdb.control.sso.SignInRefusal.Reason;
import java.io.IOException;
import java.net.URL;
import java.security.Key;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Has Nimbus validate ID tokens against the provider's keys, and names the cause of a refusal. */
final class IdTokenVerifier {
  private static final Duration KEY_LIFETIME = Duration.ofMinutes(1);
  private static final Duration KEY_REFRESH_WAIT = Duration.ofSeconds(20);
  private static final Duration KEY_LIFETIME_IN_OUTAGE = Duration.ofHours(1);

  /** Only public-key algorithms, so that the client's secret cannot sign a token. */
  private static final Set<JWSAlgorithm> ALGORITHMS =
      Set.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.PS384,
          JWSAlgorithm.PS512,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512);

  private final JWSKeySelector<SecurityContext> keys;

  IdTokenVerifier(URL keySet, ProviderHttp http) {
    // An unknown key id reloads the keys. That needs no rate limit: only the provider sends tokens.
    JWKSource<SecurityContext> source =
        JWKSourceBuilder.create(keySet, http)
            .cache(KEY_LIFETIME.toMillis(), KEY_REFRESH_WAIT.toMillis())
            .refreshAheadCache(false)
            .rateLimited(false)
            .outageTolerant(KEY_LIFETIME_IN_OUTAGE.toMillis())
            .build();
    keys = new JWSVerificationKeySelector<>(ALGORITHMS, source);
  }

  IDTokenClaimsSet verify(JWT token, OIDCProviderMetadata provider, ClientID client, Nonce nonce)
      throws SignInRefusal, IOException {
    SignedJWT signed = requireAlgorithm(token, provider.getIDTokenJWSAlgs());
    try {
      List<? extends Key> candidates = keys.selectJWSKeys(signed.getHeader(), null);
      if (candidates.isEmpty()) {
        throw new SignInRefusal(Reason.UNKNOWN_KEY);
      }
      JWSKeySelector<SecurityContext> selected = (_, _) -> candidates;
      IDTokenClaimsSet claims =
          new IDTokenValidator(provider.getIssuer(), client, selected, null)
              .validate(signed, nonce);
      // Nimbus accepts a token that was issued to another of its audiences.
      Object party = claims.getClaim("azp");
      if (party != null && !party.equals(client.getValue())) {
        throw new SignInRefusal(Reason.WRONG_AUDIENCE);
      }
      if (claims.getStringClaim("sub").isBlank()) {
        throw new SignInRefusal(Reason.INVALID_TOKEN, "Its subject is empty.");
      }
      return claims;
    } catch (KeySourceException e) {
      throw new IOException("cannot read its keys: " + e.getMessage(), e);
    } catch (BadJWSException _) {
      throw new SignInRefusal(Reason.WRONG_SIGNATURE);
    } catch (BadJOSEException | JOSEException e) {
      Reason reason = diagnose(signed, provider.getIssuer().getValue(), client, nonce);
      throw new SignInRefusal(reason, reason == Reason.INVALID_TOKEN ? e.getMessage() + "." : "");
    }
  }

  private static SignedJWT requireAlgorithm(JWT token, List<JWSAlgorithm> announced)
      throws SignInRefusal {
    if (token instanceof PlainJWT) {
      throw new SignInRefusal(Reason.UNSIGNED_TOKEN);
    }
    if (token instanceof SignedJWT signed) {
      JWSAlgorithm algorithm = signed.getHeader().getAlgorithm();
      if (ALGORITHMS.contains(algorithm) && (announced == null || announced.contains(algorithm))) {
        return signed;
      }
    }
    throw new SignInRefusal(
        Reason.WRONG_ALGORITHM, "It is " + token.getHeader().getAlgorithm() + ".");
  }

  /** Finds the wrong claim of a token that Nimbus has refused, since its exceptions do not say. */
  private static Reason diagnose(JWT token, String issuer, ClientID client, Nonce nonce) {
    try {
      JWTClaimsSet claims = token.getJWTClaimsSet();
      if (!issuer.equals(claims.getIssuer())) {
        return Reason.WRONG_ISSUER;
      }
      if (!claims.getAudience().contains(client.getValue())) {
        return Reason.WRONG_AUDIENCE;
      }
      if (claims.getExpirationTime() != null
          && claims.getExpirationTime().toInstant().isBefore(Instant.now())) {
        return Reason.EXPIRED_TOKEN;
      }
      return nonce.getValue().equals(claims.getClaim("nonce"))
          ? Reason.INVALID_TOKEN
          : Reason.WRONG_NONCE;
    } catch (ParseException _) {
      return Reason.INVALID_TOKEN;
    }
  }
}
