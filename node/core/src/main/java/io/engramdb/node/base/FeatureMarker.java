package io.engramdb.node.base;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a feature version in logs and snapshots. It is a sentence, because builds that
 * predate it print what they cannot parse. The wording must never change.
 */
@NullMarked
public final class FeatureMarker {
  private static final String PREFIX = "feature version ";
  private static final String SUFFIX = ", which needs a newer build of Engram";
  private static final byte[] PREFIX_BYTES = PREFIX.getBytes(ISO_8859_1);
  private static final Pattern PATTERN = Pattern.compile(PREFIX + "([0-9]{1,9})" + SUFFIX);

  private FeatureMarker() {}

  public static byte[] encode(FeatureVersion version) {
    return (PREFIX + version.number() + SUFFIX).getBytes(ISO_8859_1);
  }

  /** Returns whether the bytes begin like a marker, which the name of a command never does. */
  public static boolean matches(byte[] bytes) {
    return Arrays.mismatch(bytes, PREFIX_BYTES) == PREFIX_BYTES.length;
  }

  /** Returns null if the bytes are not a marker. */
  public static @Nullable FeatureVersion decode(byte[] bytes)
      throws UnsupportedFeatureVersionException {
    Matcher marker = PATTERN.matcher(new String(bytes, ISO_8859_1));
    if (!marker.matches()) {
      return null;
    }
    int number = Integer.parseInt(marker.group(1));
    if (number > FeatureVersion.LATEST.number()) {
      throw new UnsupportedFeatureVersionException(number);
    }
    return FeatureVersion.of(number);
  }
}
