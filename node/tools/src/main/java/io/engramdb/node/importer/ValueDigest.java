package io.engramdb.node.importer;

import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.ModuleRdb;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.StreamId;
import io.engramdb.snapshot.rdb.StreamState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The digest of one value, without what differs between servers with equal data or cannot be
 * copied: encodings, the cached count of a HyperLogLog, fields that are about to expire, and in
 * streams the delivery times, read counters, producers, and pending entries that were deleted.
 */
final class ValueDigest extends KeyVisitor {
  private static final RdbKey UNNAMED = new RdbKey();
  private static final byte[] HLL_MAGIC = "HYLL".getBytes(StandardCharsets.US_ASCII);
  private static final int HLL_CACHE_START = 8;
  private static final int HLL_CACHE_END = 16;

  private final long horizonMs;
  private RdbDigest digest = new RdbDigest();
  private final List<StreamId> entries = new ArrayList<>();

  /** A string that is not in the digest yet, because comparing it is quicker. */
  private byte @Nullable [] string;

  private boolean empty = true;
  private boolean changesSilently;

  /**
   * @param horizonMs fields that expire until then are left out
   */
  ValueDigest(long horizonMs) {
    this.horizonMs = horizonMs;
  }

  /** Whether the value has no element, so that its key is as good as absent. */
  boolean isEmpty() {
    return empty;
  }

  /** Whether the type has commands that send no keyspace event. */
  boolean changesSilently() {
    return changesSilently;
  }

  boolean hasValueOf(ValueDigest other) {
    return (string != null && other.string != null)
        ? Arrays.equals(string, other.string)
        : value().equals(other.value());
  }

  String value() {
    if (string != null) {
      digest.string(UNNAMED, string);
      string = null;
    }
    return digest.value();
  }

  @Override
  protected void begin(RdbKey key, Kind kind, long count) {
    digest = new RdbDigest();
    string = null;
    entries.clear();
    changesSilently = kind == Kind.STREAM;
    empty = kind != Kind.STREAM && kind != Kind.STRING && kind != Kind.MODULE;
    switch (kind) {
      case LIST -> digest.beginList(UNNAMED, count);
      case SET -> digest.beginSet(UNNAMED, count);
      case SORTED_SET -> digest.beginSortedSet(UNNAMED, count);
      case HASH -> digest.beginHash(UNNAMED, count, true);
      case STREAM -> digest.beginStream(UNNAMED, count);
      case STRING, MODULE -> {}
    }
  }

  @Override
  public void string(RdbKey key, byte[] value) {
    begin(key, Kind.STRING, 1);
    if (value.length >= HLL_CACHE_END
        && Arrays.equals(value, 0, HLL_MAGIC.length, HLL_MAGIC, 0, HLL_MAGIC.length)) {
      Arrays.fill(value, HLL_CACHE_START, HLL_CACHE_END, (byte) 0);
    }
    string = value;
  }

  @Override
  public void module(RdbKey key, ModuleData data) throws IOException {
    begin(key, Kind.MODULE, 1);
    changesSilently = !data.module().equals(PagedValue.JSON);
    digest.module(UNNAMED, ModuleRdb.normalize(data, Features.installed().valueTypes()));
  }

  @Override
  public void element(byte[] element) {
    empty = false;
    digest.element(element);
  }

  @Override
  public void member(byte[] member) {
    empty = false;
    digest.member(member);
  }

  @Override
  public void scoredMember(byte[] member, double score) {
    empty = false;
    digest.scoredMember(member, score);
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) {
    if (expireAtMs == RdbKey.NO_EXPIRY || expireAtMs > horizonMs) {
      empty = false;
      digest.field(field, value, expireAtMs);
    }
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] fieldsAndValues) {
    entries.add(new StreamId(ms, sequence));
    digest.streamEntry(ms, sequence, fieldsAndValues);
  }

  @Override
  public void streamState(StreamState state) {
    digest.streamState(state);
  }

  @Override
  public void group(byte[] name, StreamId lastDelivered, long entriesRead) {
    digest.group(name, lastDelivered, 0);
  }

  @Override
  public void consumer(byte[] name, long seenMs, long activeMs) {
    // The commands show entries that XNACK has released under a consumer without a name.
    if (name.length == 0) {
      digest.released();
    } else {
      digest.consumer(name, seenMs, activeMs);
    }
  }

  @Override
  public void released() {
    digest.released();
  }

  @Override
  public void pending(long ms, long sequence, long deliveryMs, long deliveries) {
    if (Collections.binarySearch(entries, new StreamId(ms, sequence)) >= 0) {
      digest.pending(ms, sequence, 0, deliveries);
    }
  }

  @Override
  public void endKey() throws IOException {
    digest.endKey();
  }
}
