package io.engramdb.node.sketch.topk;

import static io.engramdb.node.sketch.Sketches.ascii;
import static io.engramdb.node.sketch.Stored.check;
import static io.engramdb.node.sketch.Stored.inRange;

import io.engramdb.node.base.MurmurHash;
import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.value.HeapSize;
import io.engramdb.node.engine.value.Lendable;
import io.engramdb.node.engine.value.ModuleInput;
import io.engramdb.node.engine.value.ModuleOutput;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.UnknownEncodingException;
import io.engramdb.node.engine.value.ValueLoan;
import io.engramdb.node.sketch.Grid;
import io.engramdb.node.sketch.Sketches;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** A HeavyKeeper: each cell counts one item, until others have decayed it to zero. */
final class TopKValue extends ModuleValue implements Lendable {
  static final ModuleType TYPE =
      new ModuleType("TopK-TYPE", 0, Sketches.REQUIRED_VERSION, TopKValue::load);

  /** A cell is a fingerprint and a count. */
  private static final int CELL_BYTES = 2 * Integer.BYTES;

  private static final int FINGERPRINT_SEED = 1919;

  /** This object, its grid, and its heap's object and array headers. */
  private static final int OVERHEAD_BYTES =
      144 + ReferenceWidth.widening(TopKValue.class, Leaders.class);

  final Grid grid;
  final double decay;
  final Leaders leaders;
  private final byte[] cells;

  TopKValue(int k, Grid grid, double decay) {
    this(grid, decay, new byte[(int) grid.cells() * CELL_BYTES], new Leaders(k));
  }

  private TopKValue(Grid grid, double decay, byte[] cells, Leaders leaders) {
    this.grid = grid;
    this.decay = decay;
    this.cells = cells;
    this.leaders = leaders;
  }

  /** The size without items, which is above that of the payload. */
  static long emptyBytes(int k, Grid grid) {
    return OVERHEAD_BYTES + grid.cells() * CELL_BYTES + (long) k * Leaders.ENTRY_BYTES;
  }

  static boolean isDecay(double decay) {
    return decay > 0 && decay <= 1;
  }

  /** The work of looking up every {@code stride}th word from the first on. */
  double steps(Args args, int first, int stride) {
    int items = (args.count() - first) / stride;
    return grid.steps(args, first, stride) + items * (leaders.k() / 2.0);
  }

  private static int fingerprint(Args args, int word) {
    return MurmurHash.hash32(args.array(), args.offset(word), args.length(word), FINGERPRINT_SEED);
  }

  /** Counts the item at this word, and replies with the item that it expels, if any. */
  void add(Args args, int word, long increment, Decay random, ReplyWriter reply) {
    int fingerprint = fingerprint(args, word);
    long estimate = 0;
    for (int row = 0; row < grid.depth(); row++) {
      int at = 2 * grid.cell(row, args, word);
      long count = Grid.get(cells, at + 1);
      boolean owned = count == 0 || (int) Grid.get(cells, at) == fingerprint;
      if (owned) {
        count = Math.min(Grid.MAX_COUNT, count + increment);
      } else {
        long lowered = random.lower(count, increment);
        owned = lowered < 0;
        count = Math.abs(lowered);
      }
      if (leaders.loan != null) {
        leaders.loan.saveBytes(cells, at * Integer.BYTES, CELL_BYTES);
      }
      Grid.set(cells, at + 1, count);
      if (owned) {
        Grid.set(cells, at, fingerprint);
        estimate = Math.max(estimate, count);
      }
    }
    leaders.offer(fingerprint, args, word, estimate, reply);
  }

  boolean isListed(Args args, int word) {
    return leaders.find(fingerprint(args, word), args, word) >= 0;
  }

  long estimate(Args args, int word) {
    int fingerprint = fingerprint(args, word);
    long estimate = 0;
    for (int row = 0; row < grid.depth(); row++) {
      int at = 2 * grid.cell(row, args, word);
      if ((int) Grid.get(cells, at) == fingerprint) {
        estimate = Math.max(estimate, Grid.get(cells, at + 1));
      }
    }
    return estimate < leaders.leastCount() && isListed(args, word) ? 0 : estimate;
  }

  @Override
  public void attach(@Nullable ValueLoan loan) {
    leaders.loan = loan;
  }

  @Override
  public Runnable capture() {
    return leaders.captureSizes();
  }

  @Override
  public ModuleType moduleType() {
    return TYPE;
  }

  @Override
  public long sizeBytes() {
    long padding = HeapSize.ofArray(cells.length) - cells.length;
    return emptyBytes(leaders.k(), grid) + padding + leaders.itemBytes();
  }

  @Override
  public TopKValue copy() {
    return new TopKValue(grid, decay, cells.clone(), leaders.copy());
  }

  @Override
  public Preview preview(int maxRows) {
    int[] ranking = leaders.ranking();
    return new Preview(
        Arrays.stream(ranking)
            .limit(maxRows)
            .mapToObj(at -> List.of(leaders.item(at), ascii(String.valueOf(leaders.count(at)))))
            .toList(),
        ranking.length);
  }

  /** Shows the items in base64, as the tool shows keys. */
  @Override
  public byte[] describe() {
    StringJoiner items = new StringJoiner(",", "[", "]");
    for (int entry : leaders.ranking()) {
      String item = Base64.getEncoder().encodeToString(leaders.item(entry));
      items.add("[\"" + item + "\"," + leaders.count(entry) + "]");
    }
    return ascii(
        "{\"k\":%s,\"width\":%s,\"depth\":%s,\"decay\":%s,\"crc32\":\"%s\",\"items\":%s}"
            .formatted(
                leaders.k(), grid.width(), grid.depth(), decay, Sketches.checksum(cells), items));
  }

  @Override
  public void save(ModuleOutput out) {
    out.writeLong(leaders.k());
    grid.save(out);
    out.writeDouble(decay);
    out.writeString(cells, 0, cells.length);
    leaders.save(out);
  }

  private static TopKValue load(ModuleInput in, int encoding) throws IOException {
    UnknownEncodingException.unless(encoding == TYPE.encodingVersion());
    int k = (int) inRange(in.readLong(), 1, Leaders.MAX_K, "number of entries");
    Grid grid = Grid.load(in);
    double decay = in.readDouble();
    check(isDecay(decay), "the decay is out of range");
    return new TopKValue(grid, decay, grid.loadCells(in, CELL_BYTES), Leaders.load(in, k));
  }
}
