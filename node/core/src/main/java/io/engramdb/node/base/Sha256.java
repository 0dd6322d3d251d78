package io.engramdb.node.base;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;

/** SHA-256, which every JDK has. Text is hashed as UTF-8. */
@NullMarked
public final class Sha256 {
  private static final int ID_DIGITS = 40;

  private Sha256() {}

  public static String hex(String text) {
    return HexFormat.of().formatHex(newDigest().digest(text.getBytes(StandardCharsets.UTF_8)));
  }

  public static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Derives the id of a shard or node from its name and the id of what it belongs to. */
  public static String id(String parentId, String name) {
    return hex(parentId + "/" + name).substring(0, ID_DIGITS);
  }
}
