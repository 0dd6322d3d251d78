package io.engramdb.node.sketch.tdigest;

import static io.engramdb.node.command.CommandFlag.DENYOOM;
import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.CommandFlag.MOVABLE_KEYS;
import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.DELETE;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.RegionRule.sent;
import static io.engramdb.node.command.Replication.VERBATIM;
import static io.engramdb.node.sketch.Sketches.ADDED_KEY;
import static io.engramdb.node.sketch.Sketches.UPDATED_KEY;
import static io.engramdb.node.sketch.Sketches.WRITES;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.RegionRule.Update;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.sketch.SketchKeys;
import io.engramdb.node.sketch.SketchLimits;
import io.engramdb.node.sketch.Sketches;
import java.util.ArrayList;
import java.util.List;

/** The {@code TDIGEST.*} commands that write. Upstream behaviour: RedisBloom 8.8. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class TDigestWrites implements CommandFamily {
  static final String SINCE = "2.4.0";
  static final SketchKeys<TDigestValue> KEYS =
      new SketchKeys<>(
          TDigestValue.class, refusal("key does not exist"), refusal("key already exists"));

  private static final CommandError BAD_KEYWORD = refusal("wrong keyword");
  private static final CommandError BAD_COMPRESSION =
      refusal("error parsing compression parameter");
  private static final CommandError BAD_VALUE = refusal("error parsing val parameter");
  private static final CommandError BAD_KEY_COUNT = refusal("error parsing numkeys");
  private static final CommandError TOO_HEAVY = refusal("too many observations");

  private static final int DEFAULT_COMPRESSION = 100;

  /** Each addition and query takes time in proportion to the compression. */
  private static final int MAX_CLIENT_COMPRESSION = 100_000;

  /** The work of finding a centroid's place in a merge. */
  private static final int CENTROID_STEPS = 32;

  private static final int FIRST_SOURCE = 3;

  static CommandError refusal(String reason) {
    return CommandError.err("T-Digest: " + reason);
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.TDIGEST, Sketches.REQUIRED_VERSION);
    table
        .write("tdigest.create", SINCE, -2, ADDED_KEY, VERBATIM, TDigestWrites::create)
        .flags(DENYOOM, FAST)
        .add(WRITES, sent(Update.CREATES_FILTER));
    table
        .write("tdigest.add", SINCE, -3, ADDED_KEY, VERBATIM, TDigestWrites::add)
        .flags(DENYOOM)
        .add(WRITES, sent(Update.ADDS_TO_SKETCH));
    List<KeySpec> emptied = List.of(KeySpec.key(1).with(RW, DELETE));
    table
        .write("tdigest.reset", SINCE, 2, emptied, VERBATIM, TDigestWrites::reset)
        .flags(FAST)
        .add(Traits.CHANGES, KeyEvents.NONE, sent(Update.DELETES_VALUE));
    List<KeySpec> merged = List.of(UPDATED_KEY.getFirst(), KeySpec.countedAt(2).with(RO, ACCESS));
    table
        .write("tdigest.merge", SINCE, -4, merged, VERBATIM, TDigestWrites::merge)
        .flags(DENYOOM, MOVABLE_KEYS)
        .add(WRITES);
  }

  /** {@code TDIGEST.CREATE key [COMPRESSION compression]}. */
  private static void create(ExecutionContext context, Args args, ReplyWriter reply) {
    if (args.count() != 2 && args.count() != 4) {
      throw CommandError.arity("tdigest.create");
    }
    KEYS.requireAbsent(context, args);
    if (args.count() == 4 && !args.is(2, "COMPRESSION")) {
      throw BAD_KEYWORD;
    }
    int compression = args.count() == 4 ? compression(context, args, 3) : DEFAULT_COMPRESSION;
    KEYS.add(context, args, new TDigestValue(compression));
    reply.ok();
  }

  private static int compression(ExecutionContext context, Args args, int word) {
    long compression = args.longAt(word, BAD_COMPRESSION);
    if (compression <= 0) {
      throw refusal("compression parameter needs to be a positive integer");
    }
    int limit = context.isReplicated() ? TDigestValue.MAX_COMPRESSION : MAX_CLIENT_COMPRESSION;
    if (compression > limit) {
      throw refusal("compression parameter needs to be at most " + limit);
    }
    return (int) compression;
  }

  /** {@code TDIGEST.ADD key value [value ...]}. */
  private static void add(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry entry = KEYS.findExisting(context, args);
    TDigestValue digest = KEYS.cast(entry.value());
    double[] values = new double[args.count() - 2];
    for (int i = 0; i < values.length; i++) {
      // Without negative zeros, equal values have no order.
      values[i] = Sketches.realAt(args, 2 + i, BAD_VALUE) + 0.0;
      if (Double.isInfinite(values[i])) {
        throw refusal("val parameter needs to be a finite number");
      }
    }
    if (digest.observations() + values.length > Centroids.MAX_WEIGHT) {
      throw TOO_HEAVY;
    }
    SketchLimits.checkSize(context, TDigestValue.payloadBytes(digest.countAfter(values.length)));
    int room = digest.roomAfter(values.length);
    if (room > digest.centroids().room()) {
      request(context, TDigestValue.heapBytes(room), digest.sizeBytes());
    }
    context.db().edit(entry);
    digest.add(values);
    reply.ok();
  }

  private static void request(ExecutionContext context, long newBytes, long oldBytes) {
    context.memory().keep(Math.max(0, newBytes - oldBytes));
    context.memory().require(newBytes);
  }

  /** {@code TDIGEST.RESET key}. */
  private static void reset(ExecutionContext context, Args args, ReplyWriter reply) {
    Entry entry = KEYS.findExisting(context, args);
    context.db().replace(entry, new TDigestValue(KEYS.cast(entry.value()).compression));
    reply.ok();
  }

  /** {@code TDIGEST.MERGE destination numkeys source [source ...] [COMPRESSION n] [OVERRIDE]}. */
  private static void merge(ExecutionContext context, Args args, ReplyWriter reply) {
    int end = endOfSources(args);
    int compression = 0;
    boolean overrides = false;
    int at = end;
    while (at < args.count()) {
      int word = at++;
      if (args.is(word, "OVERRIDE")) {
        overrides = true;
      } else if (args.is(word, "COMPRESSION") && at < args.count()) {
        compression = compression(context, args, at++);
      } else {
        throw BAD_KEYWORD;
      }
    }
    Entry entry = KEYS.find(context, args);
    TDigestValue old = entry == null ? null : KEYS.cast(entry.value());
    List<TDigestValue> parts = new ArrayList<>();
    if (old != null && !overrides) {
      parts.add(old);
      compression = compression == 0 ? old.compression : compression;
    }
    int largest = 0;
    for (int word = FIRST_SOURCE; word < end; word++) {
      parts.add(KEYS.require(context, args, word));
      largest = Math.max(largest, parts.getLast().compression);
    }
    TDigestValue union = union(context, compression == 0 ? largest : compression, parts);
    request(context, union.sizeBytes(), old == null ? 0 : old.sizeBytes());
    if (entry == null) {
      KEYS.add(context, args, union);
    } else {
      context.db().replace(entry, union);
    }
    reply.ok();
  }

  private static int endOfSources(Args args) {
    long count = args.longAt(2, BAD_KEY_COUNT);
    if (count <= 0) {
      throw refusal("numkeys needs to be a positive integer");
    }
    if (count > args.count() - FIRST_SOURCE) {
      throw CommandError.arity("tdigest.merge");
    }
    return FIRST_SOURCE + (int) count;
  }

  private static TDigestValue union(
      ExecutionContext context, int compression, List<TDigestValue> parts) {
    int room = TDigestValue.roomForUnion(compression, parts);
    long total = 0;
    double steps = 0;
    for (TDigestValue part : parts) {
      total += part.observations();
      if (total > Centroids.MAX_WEIGHT) {
        throw TOO_HEAVY;
      }
      steps += room + (double) CENTROID_STEPS * part.centroids().count();
    }
    SketchLimits.checkWork(context, steps);
    int count = Math.min(room, TDigestValue.capacity(compression));
    SketchLimits.checkSize(context, TDigestValue.payloadBytes(count));
    context.memory().require(TDigestValue.heapBytes(room) + TDigestValue.heapBytes(count));
    return TDigestValue.union(compression, parts);
  }
}
