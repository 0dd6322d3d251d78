package io.engramdb.node.importer;

import io.engramdb.node.importer.ValueReader.Dump;
import io.engramdb.node.importer.ValueReader.Outcome;
import io.engramdb.snapshot.rdb.RdbKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Compares keys of the source and the target by content and expiry time. One thread. */
final class KeyComparer implements AutoCloseable {
  /** How far clocks may differ. What expires within this time counts as absent. */
  static final long TOLERANCE_MS = 2000;

  /** The version and the checksum of a payload. */
  private static final int FOOTER_BYTES = 10;

  /** How a key differs. */
  enum Kind {
    MISSING,
    EXTRA,
    CONTENT,
    TTL;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * @param sourceDigest of the source's value, to tell whether it has changed between comparisons
   * @param changesSilently whether its type has commands that send no keyspace event
   */
  record Difference(Key key, Kind kind, String sourceDigest, boolean changesSilently) {}

  private final Primaries source;
  private final Primaries target;
  private final ValueReader sourceValues;
  private final ValueReader targetValues;

  KeyComparer(SourceAndTarget sides) {
    source = sides.sourcePrimaries();
    target = sides.targetPrimaries();
    sourceValues = new ValueReader(source, sides.options().skipModules());
    targetValues = new ValueReader(target, sides.options().skipModules());
  }

  KeyLister sourceKeys() {
    return new KeyLister(source);
  }

  KeyLister targetKeys() {
    return new KeyLister(target);
  }

  List<Key> absentFromSource(List<Key> keys) throws IOException {
    return sourceValues.absent(keys);
  }

  List<Difference> compare(List<Key> keys) throws IOException {
    List<Difference> differences = new ArrayList<>();
    for (int at = 0; at < keys.size(); ) {
      List<Key> batch = sourceValues.batch(keys, at);
      at += batch.size();
      sourceValues.request(batch);
      targetValues.request(batch);
      for (Key key : batch) {
        Difference difference = compare(key, sourceValues.receive(key), targetValues.receive(key));
        if (difference != null) {
          differences.add(difference);
        }
      }
    }
    return differences;
  }

  private @Nullable Difference compare(Key key, @Nullable Dump theirs, @Nullable Dump ours)
      throws IOException {
    long horizonMs = System.currentTimeMillis() + TOLERANCE_MS;
    boolean sameExpiry = theirs != null && ours != null && haveSameExpiry(theirs, ours);
    if ((isGoneBy(theirs, horizonMs) && isGoneBy(ours, horizonMs))
        || (sameExpiry && haveSamePayload(theirs, ours))) {
      return null;
    }
    ValueDigest wanted = new ValueDigest(horizonMs);
    Outcome atSource = digest(sourceValues, theirs, wanted);
    ValueDigest found = new ValueDigest(horizonMs);
    Outcome atTarget = digest(targetValues, ours, found);
    Kind kind;
    if (atSource != Outcome.READ) {
      kind = atTarget == Outcome.READ ? Kind.EXTRA : null;
    } else if (atTarget != Outcome.READ) {
      kind = Kind.MISSING;
    } else if (!wanted.hasValueOf(found)) {
      kind = Kind.CONTENT;
    } else {
      kind = sameExpiry ? null : Kind.TTL;
    }
    return kind == null
        ? null
        : new Difference(key, kind, wanted.value(), wanted.changesSilently());
  }

  private static Outcome digest(ValueReader reader, @Nullable Dump dump, ValueDigest digest)
      throws IOException {
    Outcome outcome = dump == null ? Outcome.ABSENT : reader.visit(dump, digest, digest);
    return outcome == Outcome.READ && digest.isEmpty() ? Outcome.ABSENT : outcome;
  }

  private static boolean isGoneBy(@Nullable Dump dump, long timeMs) {
    return dump == null || (dump.expireAtMs() != RdbKey.NO_EXPIRY && dump.expireAtMs() <= timeMs);
  }

  private static boolean haveSameExpiry(Dump one, Dump other) {
    long toleranceMs = one.exact() && other.exact() ? 0 : TOLERANCE_MS;
    return Math.abs(one.expireAtMs() - other.expireAtMs()) <= toleranceMs;
  }

  private static boolean haveSamePayload(@Nullable Dump one, @Nullable Dump other) {
    byte[] a = one == null ? null : one.payload();
    byte[] b = other == null ? null : other.payload();
    return a != null
        && b != null
        && a.length == b.length
        && a.length > FOOTER_BYTES
        && Arrays.equals(a, 0, a.length - FOOTER_BYTES, b, 0, b.length - FOOTER_BYTES);
  }

  @Override
  public void close() {
    sourceValues.close();
    targetValues.close();
    source.close();
    target.close();
  }
}
