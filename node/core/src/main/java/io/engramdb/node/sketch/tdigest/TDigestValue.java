package io.engramdb.node.sketch.tdigest;

import static io.engramdb.node.sketch.Sketches.ascii;
import static io.engramdb.node.sketch.Stored.check;
import static io.engramdb.node.sketch.Stored.inRange;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.Lendable;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.UnknownEncodingException;
import io.engramdb.node.engine.value.ValueLoan;
import io.engramdb.node.sketch.Sketches;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A t-digest. It keeps one sorted list, saves it as it is and compresses it only when it is full,
 * so that its content depends on nothing but its writes.
 */
final class TDigestValue extends ModuleValue implements Lendable {
  static final ModuleType TYPE =
      new ModuleType("TDIS-TYPE", 0, Sketches.REQUIRED_VERSION, TDigestValue::load);

  /** For stored digests. A full one then has about as many bytes as a value may have. */
  static final int MAX_COMPRESSION = 4_000_000;

  /** This object, its list and the headers of the arrays. */
  private static final int OVERHEAD_BYTES = 112 + ReferenceWidth.widening(TDigestValue.class);

  /** Each of the two doubles follows a tag. */
  private static final int SAVED_CENTROID_BYTES = 18;

  /** A loader allocates this many means before it has read them. */
  private static final int FIRST_LOADED_MEANS = 1024;

  final int compression;
  private Centroids centroids;
  private double min = Double.MAX_VALUE;
  private double max = -Double.MAX_VALUE;
  private long compressions;
  private @Nullable ValueLoan loan;

  TDigestValue(int compression) {
    this(compression, new Centroids(0));
  }

  private TDigestValue(int compression, Centroids centroids) {
    this.compression = compression;
    this.centroids = centroids;
  }

  /** The number of centroids at which the list is compressed. */
  static int capacity(int compression) {
    return 6 * compression + 10;
  }

  int capacity() {
    return capacity(compression);
  }

  static long heapBytes(long room) {
    return OVERHEAD_BYTES + 2 * HeapCost.ofTable(room * Long.BYTES);
  }

  static long payloadBytes(long count) {
    return OVERHEAD_BYTES + count * SAVED_CENTROID_BYTES;
  }

  /** Must not be changed. */
  Centroids centroids() {
    return centroids;
  }

  long observations() {
    return centroids.total();
  }

  long compressions() {
    return compressions;
  }

  double min() {
    return observations() == 0 ? Double.NaN : min;
  }

  double max() {
    return observations() == 0 ? Double.NaN : max;
  }

  /** The most centroids that the list has while this many values are added. */
  int countAfter(int values) {
    return (int) Math.min(capacity(), (long) centroids.count() + values);
  }

  /** The room that the list has after this many values have been added. */
  int roomAfter(int values) {
    int room = centroids.room();
    int needed = countAfter(values);
    return needed <= room ? room : Math.clamp(2L * room, needed, capacity());
  }

  /** Reorders the values. The result is the same as if they had been added one by one. */
  void add(double[] values) {
    int room = roomAfter(values.length);
    if (loan != null) {
      prepareLent(loan, values, room);
    }
    if (room > centroids.room()) {
      centroids.setRoom(room);
    }
    int from = 0;
    while (from < values.length) {
      int to = from + Math.min(values.length - from, capacity() - centroids.count());
      Arrays.sort(values, from, to);
      centroids.insert(values, null, from, to);
      afterInsertion(values[from], values[to - 1]);
      from = to;
    }
  }

  /** Records an insertion. A list that will be reallocated or compressed is replaced by a copy. */
  private void prepareLent(ValueLoan open, double[] values, int room) {
    Centroids list = centroids;
    if (room > list.room() || countAfter(values.length) == capacity()) {
      open.charge(heapBytes(room));
      centroids = list.copy(room);
      return;
    }
    open.charge((long) values.length * Double.BYTES);
    Arrays.sort(values);
    open.record(() -> list.remove(values), () -> list.insert(values, null, 0, values.length));
  }

  /** The most centroids that a list has while {@link #union} fills it. */
  static int roomForUnion(int compression, List<TDigestValue> parts) {
    long sum = 0;
    int largest = 0;
    for (TDigestValue part : parts) {
      sum += part.centroids.count();
      largest = Math.max(largest, part.centroids.count());
    }
    return (int) Math.min(sum, capacity(compression) + largest);
  }

  static TDigestValue union(int compression, List<TDigestValue> parts) {
    TDigestValue union =
        new TDigestValue(compression, new Centroids(roomForUnion(compression, parts)));
    for (TDigestValue part : parts) {
      union.centroids.insert(part.centroids);
      union.afterInsertion(part.min, part.max);
    }
    union.centroids = union.centroids.copy();
    return union;
  }

  private void afterInsertion(double least, double greatest) {
    min = Math.min(min, least);
    max = Math.max(max, greatest);
    if (centroids.count() < capacity()) {
      return;
    }
    // One pass frees too little if the compression is tiny and the total weight is huge.
    for (double level = compression; centroids.count() > capacity() / 2; level /= 2) {
      centroids.join(level);
    }
    compressions++;
  }

  @Override
  public void attach(@Nullable ValueLoan newLoan) {
    loan = newLoan;
  }

  @Override
  public Runnable capture() {
    Centroids oldCentroids = centroids;
    double oldMin = min;
    double oldMax = max;
    long oldCompressions = compressions;
    return () -> {
      centroids = oldCentroids;
      min = oldMin;
      max = oldMax;
      compressions = oldCompressions;
    };
  }

  @Override
  public ModuleType moduleType() {
    return TYPE;
  }

  @Override
  public long sizeBytes() {
    return heapBytes(centroids.room());
  }

  @Override
  public TDigestValue copy() {
    TDigestValue copy = new TDigestValue(compression, centroids.copy());
    copy.min = min;
    copy.max = max;
    copy.compressions = compressions;
    return copy;
  }

  /** Shows each centroid as its mean and weight. */
  @Override
  public byte[] describe() {
    StringJoiner list = new StringJoiner(",", "[", "]");
    for (int i = 0; i < centroids.count(); i++) {
      list.add("[" + centroids.mean(i) + "," + centroids.weight(i) + "]");
    }
    String range = observations() == 0 ? "" : ",\"min\":" + min + ",\"max\":" + max;
    return ascii("{\"compression\":" + compression + range + ",\"centroids\":" + list + "}");
  }

  /** Saves every centroid as a merged one, because the module stores no others. */
  @Override
  public void save(ModuleOutput out) {
    out.writeDouble(compression);
    out.writeDouble(min);
    out.writeDouble(max);
    out.writeLong(capacity());
    out.writeLong(centroids.count());
    out.writeLong(0);
    out.writeLong(compressions);
    out.writeDouble((double) observations());
    out.writeDouble(0);
    for (int i = 0; i < centroids.count(); i++) {
      out.writeDouble(centroids.mean(i));
    }
    for (int i = 0; i < centroids.count(); i++) {
      out.writeDouble((double) centroids.weight(i));
    }
  }

  private static TDigestValue load(ModuleInput in, int encoding) throws IOException {
    UnknownEncodingException.unless(encoding == TYPE.encodingVersion());
    TDigestValue value =
        new TDigestValue((int) whole(in.readDouble(), 1, MAX_COMPRESSION, "compression"));
    double min = in.readDouble() + 0.0;
    double max = in.readDouble() + 0.0;
    check(in.readLong() == value.capacity(), "the capacity does not match the compression");
    int count = (int) inRange(in.readLong(), 0, value.capacity() - 1L, "number of centroids");
    // The module saves a digest of one value with that value unmerged, and so without it.
    long unmerged = inRange(in.readLong(), 0, count == 0 ? 1 : 0, "number of unmerged centroids");
    value.compressions = in.readLong();
    long total = whole(in.readDouble(), 0, Centroids.MAX_WEIGHT, "total weight");
    whole(in.readDouble(), unmerged, unmerged, "unmerged weight");
    if (count + unmerged > 0) {
      check(Double.isFinite(min) && Double.isFinite(max) && min <= max, "the range is invalid");
      value.min = min;
      value.max = max;
    }
    value.loadCentroids(in, count);
    // Once the module has lost that value, it remains in the total, and as a centroid of no weight.
    check(value.observations() <= total, "the total weight does not match the centroids");
    if (unmerged > 0) {
      value.add(new double[] {min});
    }
    return value;
  }

  private void loadCentroids(ModuleInput in, int count) throws IOException {
    double[] means = new double[0];
    for (int i = 0; i < count; i++) {
      if (i == means.length) {
        int length = Math.min(count, Math.max(FIRST_LOADED_MEANS, 2 * i));
        in.reserve((long) (length - i) * Double.BYTES);
        means = Arrays.copyOf(means, length);
      }
      means[i] = in.readDouble() + 0.0;
    }
    in.reserve(heapBytes(count));
    centroids.setRoom(count);
    double previous = min;
    for (double mean : means) {
      long weight = whole(in.readDouble(), 0, Centroids.MAX_WEIGHT - observations(), "weight");
      if (weight > 0) {
        check(mean >= previous && mean <= max, "the means are not in order");
        centroids.append(mean, weight);
        previous = mean;
      }
    }
    check(count == 0 || observations() > 0, "no centroid has a weight");
  }

  private static long whole(double number, long least, long greatest, String name)
      throws IOException {
    return inRange(number == Math.rint(number) ? (long) number : -1, least, greatest, name);
  }
}
