package io.engramdb.node.base;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.jspecify.annotations.NullMarked;

/** SHA-256 of UTF-8 text. */
@NullMarked
public final class Sha256 {
  private static final int ID_DIGITS = 40;

  private Sha256() {}

  public static String hex(String text) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Derives the id of a shard or node from its name and the id of what it belongs to. */
  public static String id(String parentId, String name) {
    return hex(parentId + "/" + name).substring(0, ID_DIGITS);
  }
}
