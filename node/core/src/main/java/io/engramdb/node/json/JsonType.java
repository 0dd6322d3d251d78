package io.engramdb.node.json;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The types that JSON.TYPE reports. */
public enum JsonType {
  NULL,
  BOOLEAN,
  /** A number without fraction or exponent that fits 64 bits, signed or unsigned. */
  INTEGER,
  NUMBER,
  STRING,
  ARRAY,
  OBJECT;

  @SuppressWarnings("ImmutableEnumChecker")
  private final byte[] wireName = name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8);

  byte[] wireName() {
    return wireName;
  }
}
