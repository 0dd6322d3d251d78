package io.engramdb.node.changes;

import io.engramdb.node.changes.v1.PositionData;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A place between two batches of a shard's log.
 *
 * @param index the next record, which is never a later part of a split batch
 * @param skip the effects of that record that precede the place
 * @param checksum the running checksum before that record, if it is known
 */
record Position(long index, int skip, @Nullable Integer checksum) {
  static final Comparator<Position> ORDER =
      Comparator.comparingLong(Position::index).thenComparingInt(Position::skip);

  static Position before(long index) {
    return new Position(index, 0, null);
  }

  static Position of(PositionData data) {
    return new Position(
        data.getIndex(), data.getSkip(), data.hasChecksum() ? data.getChecksum() : null);
  }

  PositionData toData() {
    PositionData.Builder data = PositionData.newBuilder().setIndex(index).setSkip(skip);
    return (checksum == null ? data : data.setChecksum(checksum)).build();
  }
}
