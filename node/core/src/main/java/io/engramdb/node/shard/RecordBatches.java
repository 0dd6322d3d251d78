package io.engramdb.node.shard;

import io.engramdb.node.command.Args;
import io.engramdb.node.shard.EffectScanner.Item;
import io.engramdb.node.shard.Provenance.Cause;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the effects of DATA records in place, for readers that cannot afford the objects of an
 * {@link EffectReader}. It holds one record at a time, or the joined parts of a split batch.
 * Effects are numbered from 0. One thread.
 */
@NullMarked
public final class RecordBatches {
  private static final int INITIAL_EFFECTS = 64;

  private EffectScanner scanner = new EffectScanner(new byte[0], 0);
  private @Nullable OpenRun parts;
  private long partsEpoch;
  private int count;
  private int[] offsets = new int[INITIAL_EFFECTS];
  private int[] batchEnds = new int[INITIAL_EFFECTS];
  private Provenance[] provenances = new Provenance[INITIAL_EFFECTS];

  /** Whether a DATA record begins with a batch, rather than continuing a split one. */
  public static boolean beginsBatch(byte[] record) {
    return (EffectCodec.parts(record) & EffectCodec.FIRST_PART) != 0;
  }

  /** Whether a DATA record is whole, or the last part of a split batch. */
  public static boolean endsBatch(byte[] record) {
    return (EffectCodec.parts(record) & EffectCodec.LAST_PART) != 0;
  }

  /** What a DATA record contributes to a split batch. */
  public static ByteBuffer body(byte[] record) {
    return ByteBuffer.wrap(record).position(EffectCodec.HEADER_BYTES).slice();
  }

  /** Announces the size of the open batch, which is then joined as its parts arrive. */
  public void expect(int totalBytes) {
    Objects.requireNonNull(parts).expect(totalBytes);
  }

  /** Frees the effects that were read last. */
  public void release() {
    scanner = new EffectScanner(new byte[0], 0);
    count = 0;
  }

  /** Drops a split batch that an entry of this term proves to be cut short. */
  public void enterTerm(long term) {
    if (term != partsEpoch) {
      parts = null;
    }
  }

  /** Whether a split batch has begun and not ended. */
  public boolean isOpen() {
    return parts != null;
  }

  /** The size of that batch so far. */
  public int openBytes() {
    return parts == null ? 0 : parts.bodyBytes();
  }

  /**
   * Takes the next DATA record. It ignores parts whose beginning it has not seen.
   *
   * @return whether effects end in this record, which the other methods then describe
   */
  public boolean read(long epoch, byte[] record) {
    if (!EffectCodec.isReadable(record)) {
      throw new IllegalStateException("a record of unknown format");
    }
    enterTerm(epoch);
    if (EffectCodec.parts(record) == EffectCodec.WHOLE) {
      index(record, EffectCodec.HEADER_BYTES);
      return true;
    }
    if (beginsBatch(record)) {
      release();
      parts = new OpenRun();
      partsEpoch = epoch;
    }
    OpenRun batch = parts;
    if (batch == null) {
      return false;
    }
    batch.add(record);
    if (!endsBatch(record)) {
      return false;
    }
    parts = null;
    index(batch.join(), 0);
    return true;
  }

  private void index(byte[] body, int from) {
    scanner = new EffectScanner(body, from);
    count = 0;
    int offset = from;
    for (Item item = scanner.next(); item != Item.END; item = scanner.next()) {
      if (item == Item.COMMAND) {
        add(offset);
      } else if (item == Item.BRACKET) {
        Arrays.fill(batchEnds, count - scanner.span(), count, count);
      } else {
        Arrays.fill(provenances, count - scanner.span(), count, scanner.provenance());
      }
      offset = scanner.offset();
    }
  }

  private void add(int offset) {
    if (count == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * count);
      batchEnds = Arrays.copyOf(batchEnds, 2 * count);
      provenances = Arrays.copyOf(provenances, 2 * count);
    }
    offsets[count] = offset;
    batchEnds[count] = count + 1;
    provenances[count++] = Provenance.CLIENT;
  }

  public int count() {
    return count;
  }

  /** The first effect of the transaction, script or command that contains this one. */
  public int batchStart(int effect) {
    int first = effect;
    while (first > 0 && batchEnds[first - 1] == batchEnds[effect]) {
      first--;
    }
    return first;
  }

  /** The first effect after the transaction, script or command that contains this one. */
  public int batchEnd(int effect) {
    return batchEnds[effect];
  }

  public Cause cause(int effect) {
    return provenances[effect].cause();
  }

  /** The id of the transaction across shards that an effect belongs to, or null. */
  public @Nullable String transactionId(int effect) {
    return provenances[effect].transactionId();
  }

  /** Returns an effect's command, which is valid until the next call. */
  public Args select(int effect) {
    scanner.seek(offsets[effect]);
    scanner.next();
    return scanner.args();
  }

  /** The database of the selected effect. */
  public int database() {
    return scanner.database();
  }
}
