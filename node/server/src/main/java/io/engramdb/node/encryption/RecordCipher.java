package io.engramdb.node.encryption;

import io.engramdb.node.base.EphemeralCipher;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.objects.sealed.SealKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import org.jspecify.annotations.Nullable;

/**
 * The encrypted form of a DATA record, in AES-256-GCM. Big-endian.
 *
 * <pre>
 * offset size  meaning
 *      0    1  0xE1, which no format of {@code EffectCodec} starts with
 *      1    8  id of the data key
 *      9   16  random salt; with the data key it derives the AES key
 *     25    4  counter, which is the nonce
 *     29    n  the record, encrypted
 *   29+n   16  tag; it also covers the header and the record's term
 * </pre>
 *
 * A salt is used by one process only, and for a limited number of records, so no nonce depends on
 * stored state. One thread encrypts; any thread decrypts.
 */
public final class RecordCipher {
  private static final byte FORMAT = (byte) 0xE1;
  private static final int SALT_AT = 9;
  private static final int COUNTER_AT = 25;
  private static final int HEADER_BYTES = 29;
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;

  /** At most 64 GiB per AES key, which is well within the bounds of GCM. */
  private static final int RECORDS_PER_SALT = 1 << 16;

  /** A header up to its counter, and the AES key that follows from it. */
  private static final class Derived {
    final byte[] prefix;
    final SecretKey key;

    Derived(byte[] record, SealKey dataKey) {
      prefix = Arrays.copyOf(record, COUNTER_AT);
      key = dataKey.aesKey("engram record key 1", Arrays.copyOfRange(record, SALT_AT, COUNTER_AT));
    }
  }

  private static final ThreadLocal<Cipher> CIPHERS =
      ThreadLocal.withInitial(EphemeralCipher::newCipher);
  private static final ThreadLocal<@Nullable Derived> LAST_READ = new ThreadLocal<>();
  private @Nullable Derived writing;
  private int counter;

  /** The key of a DATA record, or {@link DataKeys#PLAINTEXT}. */
  public static long keyId(byte[] record) {
    return record.length >= HEADER_BYTES + TAG_BYTES && record[0] == FORMAT
        ? ByteBuffer.wrap(record).getLong(1)
        : DataKeys.PLAINTEXT;
  }

  byte[] encrypt(SealKey key, long term, byte[] bytes, int offset, int length) {
    Derived derived = writing;
    if (derived == null
        || counter == RECORDS_PER_SALT
        || ByteBuffer.wrap(derived.prefix).getLong(1) != key.id()) {
      byte[] prefix = new byte[COUNTER_AT];
      new SecureRandom().nextBytes(prefix);
      ByteBuffer.wrap(prefix).put(FORMAT).putLong(key.id());
      derived = new Derived(prefix, key);
      writing = derived;
      counter = 0;
    }
    byte[] record = new byte[HEADER_BYTES + length + TAG_BYTES];
    ByteBuffer.wrap(record).put(derived.prefix).putInt(counter++);
    try {
      cipher(Cipher.ENCRYPT_MODE, derived, record, term)
          .doFinal(bytes, offset, length, record, HEADER_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
    return record;
  }

  /**
   * Returns the plaintext of a DATA record, which is the record itself if it is not encrypted.
   *
   * @throws MissingKeyException if the ring lacks its key
   * @throws IOException if it was changed
   */
  public byte[] decrypt(KeyRing keys, long term, long index, byte[] record) throws IOException {
    long id = keyId(record);
    if (id == DataKeys.PLAINTEXT) {
      return record;
    }
    SealKey key = keys.find(id);
    if (key == null) {
      key = keys.require(id, "log entry " + index);
    }
    Derived derived = LAST_READ.get();
    if (derived == null || !Arrays.equals(derived.prefix, 0, COUNTER_AT, record, 0, COUNTER_AT)) {
      derived = new Derived(record, key);
      LAST_READ.set(derived);
    }
    try {
      return cipher(Cipher.DECRYPT_MODE, derived, record, term)
          .doFinal(record, HEADER_BYTES, record.length - HEADER_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "log entry " + index + " fails authentication: it was changed after it was written", e);
    }
  }

  private Cipher cipher(int mode, Derived derived, byte[] record, long term)
      throws GeneralSecurityException {
    byte[] nonce = new byte[NONCE_BYTES];
    System.arraycopy(record, COUNTER_AT, nonce, NONCE_BYTES - Integer.BYTES, Integer.BYTES);
    Cipher cipher = CIPHERS.get();
    cipher.init(mode, derived.key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
    ByteBuffer covered = ByteBuffer.allocate(HEADER_BYTES + Long.BYTES);
    cipher.updateAAD(covered.put(record, 0, HEADER_BYTES).putLong(term).array());
    return cipher;
  }
}
