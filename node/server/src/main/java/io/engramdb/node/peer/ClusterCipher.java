package io.engramdb.node.peer;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and encrypts messages with AES-GCM: a random nonce, then the ciphertext.
 * Thread-safe.
 */
@NullMarked
public final class ClusterCipher {
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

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
    encrypt(new byte[0]);
  }

  public byte[] encrypt(byte[] plain) {
    return encrypt(new byte[0], plain);
  }

  /** Returns the unencrypted prefix, followed by the encrypted message. */
  byte[] encrypt(byte[] prefix, byte[] plain) {
    byte[] nonce = new byte[NONCE_BYTES];
    random.nextBytes(nonce);
    byte[] result = Arrays.copyOf(prefix, prefix.length + NONCE_BYTES + plain.length + TAG_BYTES);
    System.arraycopy(nonce, 0, result, prefix.length, NONCE_BYTES);
    try {
      cipher(Cipher.ENCRYPT_MODE, nonce, 0)
          .doFinal(plain, 0, plain.length, result, prefix.length + NONCE_BYTES);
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
    int start = offset + NONCE_BYTES;
    if (bytes.length < start + TAG_BYTES) {
      return null;
    }
    try {
      return cipher(Cipher.DECRYPT_MODE, bytes, offset).doFinal(bytes, start, bytes.length - start);
    } catch (AEADBadTagException notAuthentic) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private Cipher cipher(int mode, byte[] nonce, int offset) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce, offset, NONCE_BYTES));
    return cipher;
  }
}
