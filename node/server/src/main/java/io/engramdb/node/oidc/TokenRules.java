package io.engramdb.node.oidc;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import io.engramdb.node.security.JwtRefusal;
import io.engramdb.node.security.JwtVerifier.Result;
import io.engramdb.node.security.UserRegistry;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides as which users a token may log in. Immutable.
 *
 * @param claim a name, or a path with dots
 */
record TokenRules(String issuer, List<String> audiences, String claim, List<Grant> grants) {

  /** How far the issuer's clock may be ahead. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  /** An entry of {@code oidc-users}. The user's name has one character per byte. */
  record Grant(String user, String value, boolean isPrefix) {
    static Grant parse(String entry) {
      String[] parts = entry.split("=", 2);
      String user = UserRegistry.bytesAsText(parts[0]);
      if (parts.length == 1) {
        return new Grant(user, entry, false);
      }
      String value = parts[1].replace("*", "").replace("%20", " ").replace("%25", "%");
      return new Grant(user, value, entry.endsWith("*"));
    }

    boolean matches(String claimed) {
      return isPrefix ? claimed.startsWith(value) : claimed.equals(value);
    }
  }

  /** Takes up to some milliseconds, so it must not run on the shard thread. */
  Result judge(String text, IssuerKeys.Snapshot keys, Instant now) {
    if (text.endsWith(".")) {
      return Result.refused(JwtRefusal.UNSIGNED);
    }
    try {
      JWT token = JWTParser.parse(text);
      if (!(token instanceof SignedJWT signed)
          || !TokenSignature.supports(signed.getHeader().getAlgorithm())) {
        return Result.refused(JwtRefusal.WRONG_ALGORITHM);
      }
      JWTClaimsSet claims = signed.getJWTClaimsSet();
      // First, so that the tokens of other issuers cause no fetch.
      if (!issuer.equals(claims.getIssuer())) {
        return Result.refused(JwtRefusal.WRONG_ISSUER);
      }
      JwtRefusal forged = TokenSignature.check(signed, keys);
      if (forged != null) {
        return Result.refused(forged);
      }
      String subject = Objects.requireNonNullElse(claims.getSubject(), "");
      return new Result(refuse(claims, now), users(claims), UserRegistry.bytesAsText(subject));
    } catch (ParseException | RuntimeException e) {
      // The library also throws unchecked exceptions for some headers. Messages may quote the
      // token.
      return Result.refused(JwtRefusal.MALFORMED_TOKEN);
    }
  }

  private @Nullable JwtRefusal refuse(JWTClaimsSet claims, Instant now) {
    if (audiences.stream().noneMatch(claims.getAudience()::contains)) {
      return JwtRefusal.WRONG_AUDIENCE;
    }
    if (claims.getExpirationTime() == null) {
      return JwtRefusal.NO_EXPIRY;
    }
    if (!claims.getExpirationTime().toInstant().isAfter(now)) {
      return JwtRefusal.EXPIRED;
    }
    if (claims.getNotBeforeTime() != null
        && claims.getNotBeforeTime().toInstant().isAfter(now.plus(CLOCK_SKEW))) {
      return JwtRefusal.NOT_YET_VALID;
    }
    // Some issuers let their users enter any address, and some send this claim as a string.
    Object verified = Objects.requireNonNullElse(claims.getClaim("email_verified"), true);
    return claim.equals("email") && !verified.toString().equals("true")
        ? JwtRefusal.UNVERIFIED_EMAIL
        : null;
  }

  private Set<String> users(JWTClaimsSet claims) {
    Object found = find(claims.getClaims(), claim);
    List<?> values = found instanceof List<?> list ? list : Collections.singletonList(found);
    return grants.stream()
        .filter(
            grant -> values.stream().anyMatch(each -> each instanceof String s && grant.matches(s)))
        .map(Grant::user)
        .collect(Collectors.toSet());
  }

  /** Names may contain dots themselves, as in {@code kubernetes.io.namespace}. */
  private static @Nullable Object find(Map<?, ?> object, String path) {
    Object found = object.get(path);
    for (int dot = path.indexOf('.'); found == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
      if (object.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
        found = find(inner, path.substring(dot + 1));
      }
    }
    return found;
  }
}
