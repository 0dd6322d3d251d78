package io.engramdb.node.security;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A MemoryDB login token: a GET request that is presigned with AWS Signature Version 4. The AWS SDK
 * has no verifier and is not on a data node's class path.
 *
 * @param parameters the decoded query without the signature, as ISO 8859-1 text
 */
@NullMarked
record SignedToken(String host, Map<String, String> parameters, String signature) {

  private static final Duration MAX_LIFETIME = Duration.ofMinutes(15);

  static final int MAX_CHARS = 16 * 1024;

  private static final String CREDENTIAL = "X-Amz-Credential";
  private static final String DATE = "X-Amz-Date";
  private static final String EXPIRES = "X-Amz-Expires";
  private static final String SIGNATURE = "X-Amz-Signature";
  private static final String EMPTY_PAYLOAD = SigV4.sha256(new byte[0]);
  private static final Pattern URL = Pattern.compile("(?:https?://)?([\\w.-]+)/?\\?(.*)");

  /** Returns null unless the text is a well-formed token for the action {@code connect}. */
  static @Nullable SignedToken parse(String text) {
    Matcher url = URL.matcher(text);
    if (text.length() > MAX_CHARS || !url.matches()) {
      return null;
    }
    try {
      Map<String, String> parameters = new HashMap<>();
      for (String pair : url.group(2).split("&", -1)) {
        String[] parts = pair.split("=", 2);
        if (parts.length < 2 || parameters.put(decode(parts[0]), decode(parts[1])) != null) {
          return null;
        }
      }
      String signature = Objects.requireNonNullElse(parameters.remove(SIGNATURE), "");
      SignedToken token = new SignedToken(url.group(1), parameters, signature);
      return token.isWellFormed() ? token : null;
    } catch (IllegalArgumentException | DateTimeException malformed) {
      return null;
    }
  }

  private boolean isWellFormed() {
    return get("Action").equals("connect")
        && get("X-Amz-Algorithm").equals(SigV4.ALGORITHM)
        && get("X-Amz-SignedHeaders").equals("host")
        && get(CREDENTIAL).matches("[^/]+/\\d{8}/[^/]+/memorydb/aws4_request")
        && scope().startsWith(day(signedAt()))
        && lifetime().isPositive();
  }

  String user() {
    return get("User");
  }

  String accessKeyId() {
    return get(CREDENTIAL).substring(0, get(CREDENTIAL).indexOf('/'));
  }

  Instant signedAt() {
    return Instant.from(SigV4.TIME.parse(get(DATE)));
  }

  /** The requested lifetime, capped at {@link #MAX_LIFETIME}. */
  Duration lifetime() {
    return Duration.ofSeconds(Math.min(Long.parseLong(get(EXPIRES)), MAX_LIFETIME.toSeconds()));
  }

  /** Accepts both ways in which SDKs sign an absent body. */
  boolean isSignedWith(String secret) {
    return Stream.of(EMPTY_PAYLOAD, "UNSIGNED-PAYLOAD")
        .map(payload -> String.join("\n", "GET", "/", query(), "host:" + host, "", "host", payload))
        .anyMatch(request -> SigV4.matches(signature, secret, get(DATE), scope(), request));
  }

  private String query() {
    return parameters.keySet().stream()
        .sorted()
        .map(name -> encode(name) + '=' + encode(get(name)))
        .collect(Collectors.joining("&"));
  }

  private String scope() {
    return get(CREDENTIAL).substring(accessKeyId().length() + 1);
  }

  private String get(String name) {
    return parameters.getOrDefault(name, "");
  }

  private static String day(Instant time) {
    return DateTimeFormatter.BASIC_ISO_DATE.format(time.atZone(ZoneOffset.UTC).toLocalDate());
  }

  private static String decode(String text) {
    return URLDecoder.decode(text, StandardCharsets.ISO_8859_1);
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.ISO_8859_1)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%7E", "~");
  }
}
