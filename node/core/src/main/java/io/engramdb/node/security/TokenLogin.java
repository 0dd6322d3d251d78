package io.engramdb.node.security;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Verifies the short-lived tokens of {@code iam} users against the access keys. Thread-safe. */
@NullMarked
public final class TokenLogin {

  /** A connection is closed this long after its last token login. */
  public static final Duration SESSION_LIFETIME = Duration.ofHours(12);

  /** How far a client's clock may be ahead. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

  private record Key(String secret, Predicate<String> admitsUser) {}

  private record Settings(String cluster, Set<String> users, Map<String, Key> keys) {}

  private volatile InstantSource clock;
  private volatile Settings settings = new Settings("", Set.of(), Map.of());

  TokenLogin(InstantSource clock) {
    this.clock = clock;
  }

  /** Replaces the clock by which tokens expire. */
  public void useClock(InstantSource newClock) {
    clock = newClock;
  }

  /** Replaces the settings. A key is {@code ID:SECRET}, or {@code ID:SECRET:USER,...} for some. */
  public void configure(String cluster, Set<String> users, List<String> accessKeys) {
    Map<String, Key> keys = new HashMap<>();
    for (String key : accessKeys) {
      String[] parts = key.split(":", 3);
      if (parts.length == 2) {
        // An id that is listed twice keeps its restriction.
        keys.putIfAbsent(parts[0], new Key(parts[1], _ -> true));
      } else {
        List<String> names = List.of(UserRegistry.bytesAsText(parts[2]).split(",", -1));
        keys.put(parts[0], new Key(parts[1], names::contains));
      }
    }
    settings = new Settings(cluster, users, keys);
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
    Key key = current.keys().get(token.accessKeyId());
    Instant now = clock.instant();
    return key != null
        && key.admitsUser().test(user)
        && token.user().equals(user)
        && token.host().equalsIgnoreCase(current.cluster())
        && !token.signedAt().isAfter(now.plus(CLOCK_SKEW))
        && token.signedAt().isAfter(now.minus(token.lifetime()))
        && token.isSignedWith(key.secret());
  }
}
