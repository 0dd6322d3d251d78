package io.engramdb.node.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.engramdb.node.base.FeatureVersion;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ClusterCipherTest {
  private static final byte[] PLAIN = {1, 2, 3};

  private final ClusterCipher cipher = new ClusterCipher("secret");

  @Test
  void bothFormsNeedTheSecretAndDetectEveryChange() {
    for (FeatureVersion version : FeatureVersion.values()) {
      byte[] message = cipher.encrypt(new byte[0], PLAIN, version);
      assertEquals(version.supportsMessageKeys() ? 47 : 31, message.length);
      assertArrayEquals(PLAIN, new ClusterCipher("secret").decrypt(message));
      assertNull(new ClusterCipher("other").decrypt(message));
      for (int i = 0; i < message.length; i++) {
        byte[] changed = message.clone();
        changed[i]++;
        assertNull(cipher.decrypt(changed));
        assertNull(cipher.decrypt(Arrays.copyOf(message, i)));
      }
    }
  }
}
