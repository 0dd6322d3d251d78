package io.engramdb.node.cli;

import io.engramdb.node.base.EphemeralCipher;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import org.jspecify.annotations.NullMarked;

/**
 * Encrypts and decrypts blocks of many sizes, so that the AOT cache has profiles for AES-GCM.
 *
 * <p>Only optimized code uses the CPU's AES instructions, and a JVM that starts with the cache
 * optimizes methods without a profile last. A member would decrypt its snapshot and log in slow
 * code.
 */
@NullMarked
final class CipherRehearsal {
  private static final Duration LENGTH = Duration.ofSeconds(1);
  private static final int MAX_SIZE_BITS = 17;

  private CipherRehearsal() {}

  static void run() throws IOException {
    EphemeralCipher cipher = new EphemeralCipher();
    Random random = new Random(1);
    byte[] plain = new byte[1 << MAX_SIZE_BITS];
    TrainingClock clock = new TrainingClock(LENGTH);
    while (clock.isRunning()) {
      byte[] place = new byte[random.nextInt(64)];
      int length = random.nextInt(1 << (1 + random.nextInt(MAX_SIZE_BITS)));
      cipher.decrypt(place, cipher.encrypt(place, plain, 0, length));
    }
  }
}
