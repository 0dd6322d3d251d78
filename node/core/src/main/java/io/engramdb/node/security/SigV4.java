package io.engramdb.node.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;

/** Checks an AWS Signature Version 4, for login tokens and API requests. Text is ISO 8859-1. */
@NullMarked
public final class SigV4 {
  public static final String ALGORITHM = "AWS4-HMAC-SHA256";
  public static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private SigV4() {}

  /** Compares in constant time. */
  public static boolean matches(
      String signature, String secret, String time, String scope, String canonicalRequest) {
    byte[] key = ("AWS4" + secret).getBytes(ISO_8859_1);
    for (String part : scope.split("/", -1)) {
      key = hmac(key, part);
    }
    String signed =
        String.join("\n", ALGORITHM, time, scope, sha256(canonicalRequest.getBytes(ISO_8859_1)));
    String expected = HexFormat.of().formatHex(hmac(key, signed));
    return MessageDigest.isEqual(expected.getBytes(ISO_8859_1), signature.getBytes(ISO_8859_1));
  }

  public static String sha256(byte[] bytes) {
    return PasswordHash.of(bytes, 0, bytes.length).hex();
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
      return mac.doFinal(text.getBytes(ISO_8859_1));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
