package io.engramdb.node.base;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;

/**
 * AES-256-GCM with a random key that never leaves memory, for files that no later process reads. An
 * encrypted block is its nonce, which is a counter, the ciphertext and the tag. Thread-safe.
 */
@NullMarked
public final class EphemeralCipher {
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  /** How much longer a block becomes. */
  public static final int OVERHEAD_BYTES = Long.BYTES + TAG_BYTES;

  private static final ThreadLocal<Cipher> CIPHERS =
      ThreadLocal.withInitial(EphemeralCipher::newCipher);

  private final SecretKey key;
  private final AtomicLong nonces = new AtomicLong();

  public EphemeralCipher() {
    byte[] secret = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(secret);
    key = new SecretKeySpec(secret, "AES");
  }

  /** Encrypts a block, which can then be decrypted only with the same {@code place}. */
  public byte[] encrypt(byte[] place, byte[] plain, int offset, int length) {
    long nonce = nonces.incrementAndGet();
    byte[] block = ByteBuffer.allocate(length + OVERHEAD_BYTES).putLong(nonce).array();
    try {
      start(Cipher.ENCRYPT_MODE, nonce, place).doFinal(plain, offset, length, block, Long.BYTES);
      return block;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Fails if the block was changed, or was encrypted for another place. */
  public byte[] decrypt(byte[] place, byte[] block) throws IOException {
    byte[] plain = new byte[Math.max(0, block.length - OVERHEAD_BYTES)];
    decrypt(place, block, block.length, plain);
    return plain;
  }

  /** Decrypts the block at the start of an array into another, and returns the plain length. */
  public int decrypt(byte[] place, byte[] block, int length, byte[] plain) throws IOException {
    if (length < OVERHEAD_BYTES) {
      throw new IOException("an encrypted block is truncated");
    }
    try {
      return start(Cipher.DECRYPT_MODE, ByteBuffer.wrap(block).getLong(), place)
          .doFinal(block, Long.BYTES, length - Long.BYTES, plain);
    } catch (GeneralSecurityException e) {
      throw new IOException("an encrypted block is damaged", e);
    }
  }

  private Cipher start(int mode, long nonce, byte[] place) throws GeneralSecurityException {
    Cipher cipher = CIPHERS.get();
    byte[] iv = ByteBuffer.allocate(NONCE_BYTES).putLong(nonce).array();
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, iv));
    cipher.updateAAD(place);
    return cipher;
  }

  /** Returns an AES-GCM cipher without a key. */
  public static Cipher newCipher() {
    try {
      return Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
