package io.engramdb.node.peer;

import io.engramdb.node.base.FeatureVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and encrypts messages with AES-GCM. Thread-safe.
 *
 * <p>GCM allows only 2^32 random nonces under one key, so each message has a key of its own: it
 * begins with a marker and a random salt, from which that key is derived. The earlier form, for
 * older members and for stored parameters, begins with a random nonce.
 */
@NullMarked
public final class ClusterCipher {
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  private static final byte[] MARKER = "Eck2".getBytes(StandardCharsets.US_ASCII);
  private static final int SALTED_HEADER_BYTES = 28;

  private final SecureRandom random = new SecureRandom();
  private final SecretKeySpec key;

  public ClusterCipher(String secret) {
    try {
      byte[] bytes = secret.getBytes(StandardCharsets.UTF_8);
      key = new SecretKeySpec(MessageDigest.getInstance("SHA-256").digest(bytes), "AES");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
    // Loads the provider now rather than on the shard thread.
    encrypt(new byte[0], new byte[0], FeatureVersion.LATEST);
  }

  /** Encrypts in the form that every release reads. */
  public byte[] encrypt(byte[] plain) {
    return encrypt(new byte[0], plain, FeatureVersion.INITIAL);
  }

  /** Returns the unencrypted prefix, followed by the encrypted message. */
  public byte[] encrypt(byte[] prefix, byte[] plain, FeatureVersion version) {
    byte[] header = new byte[version.supportsMessageKeys() ? SALTED_HEADER_BYTES : NONCE_BYTES];
    random.nextBytes(header);
    if (version.supportsMessageKeys()) {
      System.arraycopy(MARKER, 0, header, 0, MARKER.length);
    }
    int start = prefix.length + header.length;
    byte[] result =
        ByteBuffer.allocate(start + plain.length + TAG_BYTES).put(prefix).put(header).array();
    try {
      cipher(Cipher.ENCRYPT_MODE, header).doFinal(plain, 0, plain.length, result, start);
      return result;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns null unless the bytes were encrypted with the same secret. */
  public byte @Nullable [] decrypt(byte[] bytes) {
    return decrypt(bytes, 0);
  }

  byte @Nullable [] decrypt(byte[] bytes, int offset) {
    int end = Math.min(bytes.length, offset + MARKER.length);
    boolean marked = Arrays.equals(bytes, offset, end, MARKER, 0, MARKER.length);
    byte[] plain = marked ? decrypt(bytes, offset, offset + SALTED_HEADER_BYTES) : null;
    // A nonce may begin like the marker.
    return plain != null ? plain : decrypt(bytes, offset, offset + NONCE_BYTES);
  }

  private byte @Nullable [] decrypt(byte[] bytes, int offset, int start) {
    if (bytes.length < start + TAG_BYTES) {
      return null;
    }
    try {
      return cipher(Cipher.DECRYPT_MODE, Arrays.copyOfRange(bytes, offset, start))
          .doFinal(bytes, start, bytes.length - start);
    } catch (AEADBadTagException notAuthentic) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private Cipher cipher(int mode, byte[] header) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        header.length == NONCE_BYTES ? key : derivedKey(header),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, header, 0, NONCE_BYTES));
    return cipher;
  }

  private SecretKeySpec derivedKey(byte[] header) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(key);
    return new SecretKeySpec(mac.doFinal(header), "AES");
  }
}
