package io.engramdb.control.auth;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.model.AccessKey;
import io.engramdb.node.security.SigV4;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Verifies Signature Version 4 of {@code POST /}. The SDK's signer cannot do this: it chooses the
 * signed headers itself, and each client chooses differently.
 */
public final class SignatureVerifier {
  private static final Duration MAX_SKEW = Duration.ofMinutes(5);
  private static final Pattern AUTHORIZATION =
      Pattern.compile(
          SigV4.ALGORITHM
              + " +Credential=(?<key>[^/]+)/"
              + "(?<scope>(?<day>\\d{8})/(?<region>[^/]+)/(?<service>[^/]+)/aws4_request),"
              + " *SignedHeaders=(?<headers>[^,]+), *Signature=(?<signature>[0-9a-f]{64})");

  /** The values of a request header, by its case-insensitive name. */
  public interface Headers {
    List<String> values(String name);

    private String canonical(String name) {
      return values(name).stream()
          .map(value -> value.strip().replaceAll("\\s+", " "))
          .collect(Collectors.joining(","));
    }
  }

  private final AccessKeys keys;
  private final Clock clock;

  public SignatureVerifier(AccessKeys keys, Clock clock) {
    this.keys = keys;
    this.clock = clock;
  }

  /** Returns the key that signed the request. Any region is accepted. */
  public AccessKey verify(Headers headers, byte[] body) {
    Matcher claim = parse(headers.canonical("authorization"));
    AccessKey key =
        keys.find(claim.group("key"))
            .orElseThrow(
                () ->
                    new ApiException(
                        403,
                        "UnrecognizedClientException",
                        "The access key is unknown or has expired."));
    String time = headers.canonical("x-amz-date");
    requireRecent(time);
    if (!time.startsWith(claim.group("day")) || !claim.group("service").equals("memorydb")) {
      throw invalid("The credential must be scoped to the day of X-Amz-Date and to memorydb.");
    }
    String request = canonicalRequest(headers, claim.group("headers"), body);
    if (!SigV4.matches(
        claim.group("signature"), key.secret(), time, claim.group("scope"), request)) {
      throw invalid("The signature does not match the request. Check the secret access key.");
    }
    return key;
  }

  /** Returns the region in the scope of a verified signature. */
  public static String region(Headers headers) {
    return parse(headers.canonical("authorization")).group("region");
  }

  /** Returns the key id that a request claims, or an empty text. */
  public static String claimedKeyId(Headers headers) {
    Matcher claim = AUTHORIZATION.matcher(headers.canonical("authorization"));
    return claim.matches() ? claim.group("key") : "";
  }

  private static Matcher parse(String authorization) {
    if (authorization.isEmpty()) {
      throw new ApiException(
          403, "MissingAuthenticationTokenException", "The request is not signed.");
    }
    Matcher claim = AUTHORIZATION.matcher(authorization);
    if (!claim.matches()) {
      throw incomplete("The Authorization header is not of Signature Version 4.");
    }
    return claim;
  }

  private void requireRecent(String time) {
    try {
      Instant now = clock.instant();
      if (Duration.between(SigV4.TIME.parse(time, Instant::from), now).abs().compareTo(MAX_SKEW)
          > 0) {
        throw invalid(
            String.format(
                Locale.ROOT,
                "Signature expired: %s is more than %d minutes from the server's time, %s.",
                time,
                MAX_SKEW.toMinutes(),
                now));
      }
    } catch (DateTimeException e) {
      throw incomplete("X-Amz-Date is missing or malformed.");
    }
  }

  private static String canonicalRequest(Headers headers, String signedHeaders, byte[] body) {
    List<String> names = List.of(signedHeaders.split(";", -1));
    if (!names.contains("host") || !names.contains("x-amz-target")) {
      throw incomplete("The headers Host and X-Amz-Target must be signed.");
    }
    String lines =
        names.stream()
            .distinct()
            .map(name -> name + ":" + headers.canonical(name) + "\n")
            .collect(Collectors.joining());
    return String.join("\n", "POST", "/", "", lines, signedHeaders, SigV4.sha256(body));
  }

  private static ApiException invalid(String message) {
    return new ApiException(403, "InvalidSignatureException", message);
  }

  private static ApiException incomplete(String message) {
    return new ApiException("IncompleteSignatureException", message);
  }
}
