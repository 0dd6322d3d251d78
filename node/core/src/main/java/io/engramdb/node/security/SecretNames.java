package io.engramdb.node.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Recognizes a password or token that a client has sent as its user name. Thread-safe. */
@NullMarked
final class SecretNames {
  /** The start of a JSON object in Base64, as in a JWT, or a parameter of a presigned request. */
  private static final Pattern TOKEN =
      Pattern.compile("(?<![A-Za-z0-9])e(?:yJ|yA|wo|w0)[\\w-]{12}|(?i:X-Amz-)");

  /** Covers the excerpt in the audit trail, and a token that begins at its end. */
  private static final int SEARCHED_CHARS = 2 * AuditEvent.MAX_TEXT_BYTES;

  /** How many users have each password. A lookup must not take longer with more users. */
  private final Map<PasswordHash, Integer> passwords = new ConcurrentHashMap<>();

  void userChanged(@Nullable User before, @Nullable User after) {
    if (after != null) {
      after.passwords().forEach(password -> passwords.merge(password, 1, Integer::sum));
    }
    if (before != null) {
      for (PasswordHash password : before.passwords()) {
        passwords.computeIfPresent(password, (_, count) -> count == 1 ? null : count - 1);
      }
    }
  }

  /**
   * Also finds a password with a line break at its end, or after {@code user:} or {@code user}. A
   * very long name counts as secret unread, because those checks copy it several times.
   */
  boolean isSecret(String name) {
    if (name.length() > JwtLogin.MAX_TOKEN_BYTES) {
      return true;
    }
    String stripped = name.strip();
    return TOKEN.matcher(name).region(0, Math.min(name.length(), SEARCHED_CHARS)).find()
        || isPassword(name)
        || isPassword(stripped)
        || isPassword(stripped.substring(stripped.indexOf(':') + 1))
        || isPassword(stripped.substring(stripped.indexOf(' ') + 1));
  }

  /** A name has one character per byte, except on the admin API. */
  private boolean isPassword(String text) {
    byte[] bytes = text.getBytes(ISO_8859_1);
    return passwords.containsKey(PasswordHash.of(bytes, 0, bytes.length))
        || passwords.containsKey(PasswordHash.of(text));
  }
}
