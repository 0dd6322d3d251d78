package io.engramdb.node.checkpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.FeatureMarker;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.UnsupportedFeatureVersionException;
import io.engramdb.snapshot.rdb.RdbVisitor;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The feature version in the AUX fields of a snapshot.
 *
 * <p>Builds that predate the field would ignore it and continue the log at the wrong version. So
 * the marker also overwrites a number that they need to continue a log, but not to restore keys.
 */
@NullMarked
final class SnapshotVersion {
  private static final byte[] FIELD = "engram-feature-version".getBytes(US_ASCII);
  private static final byte[] OVERWRITTEN_FIELD = "engram-lease-ms".getBytes(US_ASCII);

  private SnapshotVersion() {}

  /** Call after the snapshot's head is written. */
  static void write(FeatureVersion version, RdbVisitor to) throws IOException {
    if (version.isStored()) {
      to.aux(FIELD, FeatureMarker.encode(version));
      to.aux(OVERWRITTEN_FIELD, FeatureMarker.encode(version));
    }
  }

  /** Returns null unless {@link #write} wrote this field. */
  static @Nullable FeatureVersion read(byte[] name, byte[] value)
      throws UnsupportedFeatureVersionException {
    return Arrays.equals(name, FIELD) || Arrays.equals(name, OVERWRITTEN_FIELD)
        ? FeatureMarker.decode(value)
        : null;
  }
}
