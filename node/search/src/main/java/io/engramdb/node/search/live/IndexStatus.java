package io.engramdb.node.search.live;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.search.index.IndexStatistics;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What FT.INFO reports of an index, for one shard or summed over several.
 *
 * @param backfilling whether existing keys are still being indexed, for all fields or new ones
 * @param progress of the backfill, from 0 to 1; of several shards, that of the slowest
 * @param unlinkedVectors vectors that searches find by scanning, because no graph has them yet
 * @param failure why searches fail until the index is rebuilt
 */
public record IndexStatus(
    IndexStatistics statistics,
    boolean backfilling,
    double progress,
    long unlinkedVectors,
    @Nullable String failure) {

  public IndexStatus plus(IndexStatus other) {
    return new IndexStatus(
        statistics.plus(other.statistics),
        backfilling || other.backfilling,
        Math.min(progress, other.progress),
        unlinkedVectors + other.unlinkedVectors,
        failure != null ? failure : other.failure);
  }

  /** Writes the form in which shards exchange it. Later versions append to it. */
  public void writeTo(DataOutput out, FeatureVersion version) throws IOException {
    statistics.writeTo(out);
    out.writeBoolean(backfilling);
    out.writeDouble(progress);
    out.writeLong(unlinkedVectors);
    out.writeBoolean(failure != null);
    if (failure != null) {
      out.writeUTF(failure);
    }
    if (version.supportsExtendedSearch()) {
      out.writeInt(statistics.fieldSizes().size());
      for (long size : statistics.fieldSizes()) {
        out.writeLong(size);
      }
    }
    if (version.supportsRedis8Forms()) {
      out.writeLong(statistics.shapeBytes());
    }
  }

  public static IndexStatus readFrom(DataInput in, FeatureVersion version) throws IOException {
    IndexStatistics statistics = IndexStatistics.readFrom(in);
    boolean backfilling = in.readBoolean();
    double progress = in.readDouble();
    long unlinked = in.readLong();
    String failure = in.readBoolean() ? in.readUTF() : null;
    List<Long> sizes = new ArrayList<>();
    for (int left = version.supportsExtendedSearch() ? in.readInt() : 0; left > 0; left--) {
      sizes.add(in.readLong());
    }
    long shapeBytes = version.supportsRedis8Forms() ? in.readLong() : 0;
    return new IndexStatus(
        statistics.withFieldSizes(sizes, shapeBytes), backfilling, progress, unlinked, failure);
  }
}
