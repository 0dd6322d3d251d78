package io.engramdb.node.orchestration.setup;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Unpredictable identifiers and secrets. */
public final class RandomIds {
  private static final SecureRandom RANDOM = new SecureRandom();

  private RandomIds() {}

  /** Returns a cluster, shard or node id: 40 hexadecimal digits. */
  public static String id() {
    return hex(20);
  }

  /** Returns 64 hexadecimal digits. */
  public static String secret() {
    return hex(32);
  }

  private static String hex(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
