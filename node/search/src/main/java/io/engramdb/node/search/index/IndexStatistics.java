package io.engramdb.node.search.index;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Excerpt;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What FT.INFO reports of an index's contents, for one shard or summed over several.
 *
 * @param documents counts only visible slots, unlike the other components
 * @param records the entries of the text, tag, numeric and geo indexes
 * @param invertedBytes the heap of those indexes
 * @param failures how often a value excluded its document, or could not be made searchable
 * @param fieldSizes by field number, the documents that have the field; empty if unknown
 * @param shapeBytes the heap of the shapes, which the inverted bytes include; 0 if unknown
 */
public record IndexStatistics(
    long documents,
    long maxDocumentId,
    long terms,
    long records,
    long invertedBytes,
    long vectorBytes,
    long totalBytes,
    long failures,
    @Nullable Failure lastFailure,
    List<Long> fieldSizes,
    long shapeBytes) {

  public static final IndexStatistics EMPTY =
      new IndexStatistics(0, 0, 0, 0, 0, 0, 0, 0, null, List.of(), 0);

  /** Why a document was excluded. The message is one line, and both parts are of bounded length. */
  public record Failure(String message, Bytes key) {
    public Failure {
      message = Excerpt.of(message).replace('\r', ' ').replace('\n', ' ');
      key = Excerpt.of(key);
    }
  }

  /** Of two last failures, the sum keeps this one's. */
  public IndexStatistics plus(IndexStatistics other) {
    return new IndexStatistics(
        documents + other.documents,
        maxDocumentId + other.maxDocumentId,
        terms + other.terms,
        records + other.records,
        invertedBytes + other.invertedBytes,
        vectorBytes + other.vectorBytes,
        totalBytes + other.totalBytes,
        failures + other.failures,
        lastFailure != null ? lastFailure : other.lastFailure,
        IntStream.range(0, Math.min(fieldSizes.size(), other.fieldSizes.size()))
            .mapToObj(field -> fieldSizes.get(field) + other.fieldSizes.get(field))
            .toList(),
        shapeBytes + other.shapeBytes);
  }

  public IndexStatistics withFieldSizes(List<Long> sizes, long ofShapesBytes) {
    return new IndexStatistics(
        documents,
        maxDocumentId,
        terms,
        records,
        invertedBytes,
        vectorBytes,
        totalBytes,
        failures,
        lastFailure,
        sizes,
        ofShapesBytes);
  }

  /** Writes the form in which shards exchange it, without the sizes of the fields. */
  public void writeTo(DataOutput out) throws IOException {
    for (long count :
        new long[] {
          documents, maxDocumentId, terms, records, invertedBytes, vectorBytes, totalBytes, failures
        }) {
      out.writeLong(count);
    }
    out.writeBoolean(lastFailure != null);
    if (lastFailure != null) {
      out.writeUTF(lastFailure.message());
      out.writeShort(lastFailure.key().length());
      out.write(lastFailure.key().array());
    }
  }

  public static IndexStatistics readFrom(DataInput in) throws IOException {
    return new IndexStatistics(
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readBoolean() ? readFailure(in) : null,
        List.of(),
        0);
  }

  private static Failure readFailure(DataInput in) throws IOException {
    String message = in.readUTF();
    byte[] key = new byte[in.readUnsignedShort()];
    in.readFully(key);
    return new Failure(message, Bytes.wrap(key));
  }
}
