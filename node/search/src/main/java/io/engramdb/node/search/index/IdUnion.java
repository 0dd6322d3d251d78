package io.engramdb.node.search.index;

import io.engramdb.node.search.model.Meter;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** Unites any number of sets of ids in linear time. A sole bitmap is not copied. */
final class IdUnion {
  /** Uniting a bitmap can take a pass over the whole result, so only so many small ones do. */
  private static final int MAX_SMALL_BITMAPS = 4;

  private static final int LARGE_FRACTION = 64;

  private final int idLimit;
  private final Meter meter;
  private @Nullable IdCollector collector;
  private @Nullable RoaringBitmap united;
  private int unitedCount;

  /** All ids are below the limit. */
  IdUnion(int idLimit, Meter meter) {
    this.idLimit = idLimit;
    this.meter = meter;
  }

  void add(int id) {
    collector().add(id);
  }

  void add(int[] ids) {
    collector().addAll(ids, 0, ids.length);
  }

  void add(RoaringBitmap ids) {
    if (ids.isEmpty()) {
      return;
    }
    if (unitedCount < MAX_SMALL_BITMAPS || ids.cardinalityExceeds(idLimit / LARGE_FRACTION)) {
      unite(ids);
    } else {
      collector().addAll(ids);
    }
  }

  /** The result may be one of the added bitmaps. */
  RoaringBitmap build() {
    if (collector != null) {
      unite(collector.build());
    }
    if (united == null) {
      return new RoaringBitmap();
    }
    return unitedCount > 1 ? meter.hold(united) : united;
  }

  private void unite(RoaringBitmap more) {
    meter.scanned(united == null ? 0 : idLimit / Byte.SIZE);
    if (united == null) {
      united = more;
    } else if (unitedCount == 1) {
      united = RoaringBitmap.or(united, more);
    } else {
      united.or(more);
    }
    unitedCount++;
  }

  private IdCollector collector() {
    IdCollector existing = collector;
    if (existing == null) {
      existing = new IdCollector(idLimit, meter);
      collector = existing;
    }
    return existing;
  }
}
