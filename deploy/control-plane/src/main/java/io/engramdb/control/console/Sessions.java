package io.engramdb.control.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.control.api.Role;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The signed-in browsers. Sessions are kept in memory and end with the process. */
final class Sessions {
  static final Duration LIFETIME = Duration.ofHours(12);
  static final int MAX_PER_ACCESS_KEY = 100;

  /**
   * A request needs both secrets. Scripts cannot read the cookie, and servers on other ports of the
   * host, which receive the cookie too, never see the token.
   *
   * @param accessKeyId for single sign-on, the person's name
   * @param ssoRole the role of that person; null for an access key
   */
  record Session(
      String cookie, String token, String accessKeyId, @Nullable Role ssoRole, Instant expiry) {}

  private final InstantSource clock;
  private final SecureRandom random = new SecureRandom();
  private final Map<String, Session> byCookie = new LinkedHashMap<>();

  Sessions(InstantSource clock) {
    this.clock = clock;
  }

  Session open(String accessKeyId) {
    return open(accessKeyId, null);
  }

  /** Opens a session. If the key or person has too many, the oldest one ends. */
  synchronized Session open(String accessKeyId, @Nullable Role ssoRole) {
    byCookie.values().removeIf(this::isExpired);
    List<Session> existing =
        byCookie.values().stream().filter(each -> each.accessKeyId().equals(accessKeyId)).toList();
    if (existing.size() >= MAX_PER_ACCESS_KEY) {
      close(existing.getFirst());
    }
    Session session =
        new Session(secret(), secret(), accessKeyId, ssoRole, clock.instant().plus(LIFETIME));
    byCookie.put(session.cookie(), session);
    return session;
  }

  synchronized Optional<Session> find(@Nullable String cookie, @Nullable String token) {
    Session session = byCookie.get(cookie);
    if (session == null
        || token == null
        || isExpired(session)
        || !MessageDigest.isEqual(session.token().getBytes(UTF_8), token.getBytes(UTF_8))) {
      return Optional.empty();
    }
    return Optional.of(session);
  }

  synchronized void close(Session session) {
    byCookie.remove(session.cookie());
  }

  private boolean isExpired(Session session) {
    return !clock.instant().isBefore(session.expiry());
  }

  private String secret() {
    byte[] bytes = new byte[32];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
