package io.engramdb.node.region.membership;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.ModuleSink;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Digests each slot of an export: keys, values and deadlines. It leaves out what is regional, such
 * as consumer groups, and what expires by a horizon, since each region removes that by itself.
 */
final class SlotDigests extends KeyVisitor {
  private final RdbDigest[] bySlot = new RdbDigest[SlotSet.COUNT];
  private final RdbDigest ignored = new RdbDigest();
  private final long horizonMs;
  private RdbDigest current = ignored;

  /** A hash counts from its first field that outlives the horizon. */
  private @Nullable RdbKey emptyHash;

  private SlotDigests(long horizonMs) {
    this.horizonMs = horizonMs;
    Arrays.setAll(bySlot, _ -> new RdbDigest());
  }

  /** Returns one digest for each of the slots, in ascending order. */
  static List<Long> of(InputStream export, SlotSet slots, long horizonMs) throws IOException {
    SlotDigests visitor = new SlotDigests(horizonMs);
    RdbReader.of(export, RdbLimits.DEFAULT, ModulePolicy.FAIL)
        .acceptModules(_ -> true)
        .read(visitor);
    List<Long> digests = new ArrayList<>();
    for (int slot = 0; slot < SlotSet.COUNT; slot++) {
      if (slots.contains(slot)) {
        RdbDigest digest = visitor.bySlot[slot];
        digests.add(digest.keys() == 0 ? 0 : Long.parseUnsignedLong(digest.value(), 0, 16, 16));
      }
    }
    return digests;
  }

  private boolean outlivesHorizon(long expireAtMs) {
    return expireAtMs == RdbKey.NO_EXPIRY || expireAtMs > horizonMs;
  }

  private RdbDigest digestOf(RdbKey key) {
    byte[] name = key.name();
    return outlivesHorizon(key.expireAtMs())
        ? bySlot[SlotHash.slotOf(name, 0, name.length)]
        : ignored;
  }

  @Override
  public void string(RdbKey key, byte[] value) {
    digestOf(key).string(key, value);
  }

  @Override
  public void module(RdbKey key, ModuleData data) {
    digestOf(key).module(key, data);
  }

  @Override
  public long wholeModuleBytes(String module) {
    return ignored.wholeModuleBytes(module);
  }

  @Override
  public ModuleSink beginLargeModule(RdbKey key, String module, int encodingVersion) {
    return digestOf(key).beginLargeModule(key, module, encodingVersion);
  }

  @Override
  protected void begin(RdbKey key, Kind kind, long count) {
    current = digestOf(key);
    switch (kind) {
      case LIST -> current.beginList(key, count);
      case SET -> current.beginSet(key, count);
      case SORTED_SET -> current.beginSortedSet(key, count);
      case STREAM -> current.beginStream(key, count);
      case HASH -> emptyHash = new RdbKey(key.database(), key.name(), key.expireAtMs());
      case STRING, MODULE -> throw new IllegalStateException(kind + " has no elements");
    }
  }

  @Override
  public void element(byte[] element) {
    current.element(element);
  }

  @Override
  public void member(byte[] member) {
    current.member(member);
  }

  @Override
  public void scoredMember(byte[] member, double score) {
    current.scoredMember(member, score);
  }

  @Override
  public void field(byte[] field, byte[] value, long expireAtMs) {
    if (outlivesHorizon(expireAtMs)) {
      if (emptyHash != null) {
        current.beginHash(emptyHash, UNKNOWN_COUNT, true);
        emptyHash = null;
      }
      current.field(field, value, expireAtMs);
    }
  }

  @Override
  public void streamEntry(long ms, long sequence, byte[][] fieldsAndValues) {
    current.streamEntry(ms, sequence, fieldsAndValues);
  }

  @Override
  public void endKey() throws IOException {
    if (emptyHash == null) {
      current.endKey();
    }
    emptyHash = null;
  }
}
