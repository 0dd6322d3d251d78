package io.engramdb.snapshot.objects.sealed;

import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Objects;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * One key of a {@link KeyRing}, and what is derived from it; see the package document. Immutable.
 */
public final class SealKey {
  static final int KEY_SIZE_BYTES = 32;
  private static final int ID_SIZE_BYTES = 8;

  private final byte[] secret;
  private final long id;
  private final SecretKey saltKey;

  /** A key of 32 bytes. */
  public SealKey(byte[] secret) {
    if (secret.length != KEY_SIZE_BYTES) {
      throw new IllegalArgumentException("a key has 32 bytes, not " + secret.length);
    }
    this.secret = secret.clone();
    byte[] name = derive(new byte[0], "engram key name 1", ID_SIZE_BYTES);
    id = ByteBuffer.wrap(name).getLong();
    saltKey =
        new SecretKeySpec(derive(new byte[0], "engram salt key 1", KEY_SIZE_BYTES), "HmacSHA256");
  }

  /** Reads the first key of a store's key file. */
  public static SealKey read(Path file) throws IOException {
    return Objects.requireNonNull(KeyRing.read(file, StoreUrl.KEY_FILE).first());
  }

  /** A new key, for files that do not outlive the process. */
  public static SealKey random() {
    byte[] secret = new byte[KEY_SIZE_BYTES];
    new SecureRandom().nextBytes(secret);
    return new SealKey(secret);
  }

  /** What tells it from other keys. */
  public long id() {
    return id;
  }

  /** An id as users see it. */
  public static String name(long id) {
    return HexFormat.of().toHexDigits(id);
  }

  /** An AES key of its own for each purpose and salt. */
  public SecretKey aesKey(String purpose, byte[] salt) {
    return new SecretKeySpec(derive(salt, purpose, KEY_SIZE_BYTES), "AES");
  }

  SecretKey saltKey() {
    return saltKey;
  }

  /** The key of one object. */
  SecretKey objectKey(byte[] salt) {
    return aesKey("engram object key 1", salt);
  }

  private byte[] derive(byte[] salt, String purpose, int sizeBytes) {
    try {
      HKDFParameterSpec.Builder extract = HKDFParameterSpec.ofExtract().addIKM(secret);
      if (salt.length > 0) {
        extract.addSalt(salt);
      }
      return KDF.getInstance("HKDF-SHA256")
          .deriveData(extract.thenExpand(purpose.getBytes(StandardCharsets.US_ASCII), sizeBytes));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
