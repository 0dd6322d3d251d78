package io.engramdb.node.base;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class EphemeralCipherTest {
  private static final byte[] PLACE = {1};
  private static final byte[] PLAIN = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10};

  private final EphemeralCipher cipher = new EphemeralCipher();
  private final byte[] block = cipher.encrypt(PLACE, PLAIN, 1, 8);

  @Test
  void equalBlocksEncryptDifferently() throws IOException {
    assertArrayEquals(Arrays.copyOfRange(PLAIN, 1, 9), cipher.decrypt(PLACE, block));
    assertFalse(Arrays.equals(block, 8, 16, cipher.encrypt(PLACE, PLAIN, 1, 8), 8, 16));
  }

  @Test
  void aChangedMovedOrForeignBlockIsRefused() {
    for (int i = 0; i < block.length; i++) {
      byte[] changed = block.clone();
      changed[i] ^= 1;
      assertThrows(IOException.class, () -> cipher.decrypt(PLACE, changed));
      byte[] truncated = Arrays.copyOf(block, i);
      assertThrows(IOException.class, () -> cipher.decrypt(PLACE, truncated));
    }
    assertThrows(IOException.class, () -> cipher.decrypt(new byte[] {2}, block));
    assertThrows(IOException.class, () -> new EphemeralCipher().decrypt(PLACE, block));
  }
}
