package io.engramdb.node.encryption;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.objects.sealed.MissingKeyException;
import io.engramdb.snapshot.objects.sealed.SealKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecordCipherTest {
  private static final SealKey KEY = SealKey.random();
  private static final KeyRing RING = KeyRing.of(SealKey.random(), KEY);
  private static final byte[] PLAIN = "\2 a record of effects".getBytes(StandardCharsets.US_ASCII);

  private final RecordCipher cipher = new RecordCipher();

  private static byte[] encrypt(RecordCipher with) {
    return with.encrypt(KEY, 3, PLAIN, 0, PLAIN.length);
  }

  @Test
  void decryptsWithAnyKeyOfTheRingAndPassesPlaintext() throws IOException {
    byte[] record = cipher.encrypt(KEY, 3, PLAIN, 2, 8);
    assertEquals(KEY.id(), RecordCipher.keyId(record));
    assertArrayEquals(
        Arrays.copyOfRange(PLAIN, 2, 10), new RecordCipher().decrypt(RING, 3, 9, record));
    assertArrayEquals(PLAIN, cipher.decrypt(KeyRing.EMPTY, 3, 9, PLAIN));
    assertThrows(MissingKeyException.class, () -> cipher.decrypt(KeyRing.EMPTY, 3, 9, record));
  }

  @Test
  void rejectsEveryChangedByteAndAnotherTerm() {
    byte[] record = encrypt(cipher);
    assertThrows(IOException.class, () -> cipher.decrypt(RING, 4, 9, record));
    for (int at = 1; at < record.length; at++) {
      byte[] changed = record.clone();
      changed[at] ^= 1;
      assertThrows(IOException.class, () -> cipher.decrypt(RING, 3, 9, changed));
    }
  }

  @Test
  void neverRepeatsSaltAndCounter() throws IOException {
    Set<ByteBuffer> nonces = new HashSet<>();
    byte[] record = PLAIN;
    for (int i = 0; i < 66_000; i++) {
      // The last ones come from other processes with the same key and term.
      record = encrypt(i < 65_990 ? cipher : new RecordCipher());
      assertTrue(nonces.add(ByteBuffer.wrap(record, 9, 20)));
    }
    assertArrayEquals(PLAIN, cipher.decrypt(RING, 3, 9, record));
  }
}
