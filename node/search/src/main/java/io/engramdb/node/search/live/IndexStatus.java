package io.engramdb.node.search.live;

import io.engramdb.node.search.index.IndexStatistics;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * What FT.INFO reports of an index, for one shard or summed over several.
 *
 * @param backfilling whether searches wait because existing keys are still being indexed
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

  /** Writes the form in which shards exchange it. */
  public void writeTo(DataOutput out) throws IOException {
    statistics.writeTo(out);
    out.writeBoolean(backfilling);
    out.writeDouble(progress);
    out.writeLong(unlinkedVectors);
    out.writeBoolean(failure != null);
    if (failure != null) {
      out.writeUTF(failure);
    }
  }

  public static IndexStatus readFrom(DataInput in) throws IOException {
    return new IndexStatus(
        IndexStatistics.readFrom(in),
        in.readBoolean(),
        in.readDouble(),
        in.readLong(),
        in.readBoolean() ? in.readUTF() : null);
  }
}
