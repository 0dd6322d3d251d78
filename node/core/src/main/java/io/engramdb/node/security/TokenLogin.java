package io.engramdb.node.security;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Verifies the short-lived tokens of {@code iam} users against the access keys. Thread-safe. */
@NullMarked
public final class TokenLogin {

  /** A connection is closed this long after its last token login. */
  public static final Duration SESSION_LIFETIME = Duration.ofHours(12);

  /** How far a client's clock may be ahead. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

  private record Settings(String cluster, Set<String> users, Map<String, String> secrets) {}

  private final InstantSource clock;
  private volatile Settings settings = new Settings("", Set.of(), Map.of());

  TokenLogin(InstantSource clock) {
    this.clock = clock;
  }

  /** Replaces the settings; each access key is {@code ID:SECRET}. */
  public void configure(String cluster, Set<String> users, List<String> accessKeys) {
    Map<String, String> secrets =
        accessKeys.stream()
            .map(key -> key.split(":", 2))
            .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    settings = new Settings(cluster, users, secrets);
  }

  /** Whether the user logs in with tokens. One that has a password or needs none does not. */
  public boolean appliesTo(User user) {
    return settings.users().contains(user.name())
        && user.passwords().isEmpty()
        && !user.anyPassword();
  }

  /** Whether the text is an authentic, unexpired token for this user and cluster. */
  boolean accepts(String user, String text) {
    SignedToken token = SignedToken.parse(text);
    if (token == null) {
      return false;
    }
    Settings current = settings;
    String secret = current.secrets().get(token.accessKeyId());
    Instant now = clock.instant();
    return secret != null
        && token.user().equals(user)
        && token.host().equalsIgnoreCase(current.cluster())
        && !token.signedAt().isAfter(now.plus(CLOCK_SKEW))
        && token.signedAt().isAfter(now.minus(token.lifetime()))
        && token.isSignedWith(secret);
  }
}
