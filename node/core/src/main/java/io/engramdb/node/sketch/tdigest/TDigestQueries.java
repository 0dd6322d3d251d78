package io.engramdb.node.sketch.tdigest;

import static io.engramdb.node.command.CommandFlag.FAST;
import static io.engramdb.node.command.Traits.READS;
import static io.engramdb.node.sketch.Sketches.READ_KEY;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandHandler;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.sketch.Sketches;
import org.jspecify.annotations.Nullable;

/** The {@code TDIGEST.*} commands that read. Upstream behaviour: RedisBloom 8.8. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class TDigestQueries implements CommandFamily {
  private static final CommandError BAD_QUANTILE = TDigestWrites.refusal("error parsing quantile");
  private static final CommandError BAD_CDF = TDigestWrites.refusal("error parsing cdf");
  private static final CommandError BAD_VALUE = TDigestWrites.refusal("error parsing value");
  private static final CommandError BAD_RANK = TDigestWrites.refusal("error parsing rank");
  private static final CommandError BAD_LOW =
      TDigestWrites.refusal("error parsing low_cut_percentile");
  private static final CommandError BAD_HIGH =
      TDigestWrites.refusal("error parsing high_cut_percentile");

  private static final int RANK_IF_EMPTY = -2;

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.TDIGEST, Sketches.REQUIRED_VERSION);
    row(table, "min", 2, (context, args, reply) -> reply.real(digest(context, args).min()));
    row(table, "max", 2, (context, args, reply) -> reply.real(digest(context, args).max()));
    row(table, "quantile", -3, TDigestQueries::quantile);
    row(table, "cdf", -3, TDigestQueries::cdf);
    row(table, "rank", -3, (context, args, reply) -> rank(context, args, reply, false));
    row(table, "revrank", -3, (context, args, reply) -> rank(context, args, reply, true));
    row(table, "byrank", -3, (context, args, reply) -> byRank(context, args, reply, false));
    row(table, "byrevrank", -3, (context, args, reply) -> byRank(context, args, reply, true));
    row(table, "trimmed_mean", 4, TDigestQueries::trimmedMean);
    row(table, "info", 2, TDigestQueries::info);
  }

  private static void row(
      CommandTable.Builder table, String name, int arity, CommandHandler handler) {
    table
        .read("tdigest." + name, TDigestWrites.SINCE, arity, READ_KEY, handler)
        .flags(FAST)
        .add(READS);
  }

  private static TDigestValue digest(ExecutionContext context, Args args) {
    return TDigestWrites.KEYS.require(context, args, 1);
  }

  /** Returns null for an empty digest. */
  private static @Nullable Distribution distribution(ExecutionContext context, Args args) {
    TDigestValue digest = digest(context, args);
    context.memory().reserve(Distribution.heapBytes(digest));
    return digest.observations() == 0 ? null : new Distribution(digest);
  }

  /** {@code TDIGEST.QUANTILE key quantile [quantile ...]}. */
  private static void quantile(ExecutionContext context, Args args, ReplyWriter reply) {
    Distribution values = distribution(context, args);
    reply.array(args.count() - 2);
    for (int word = 2; word < args.count(); word++) {
      double quantile = Sketches.realAt(args, word, BAD_QUANTILE);
      if (quantile < 0 || quantile > 1) {
        throw TDigestWrites.refusal("quantile should be in [0,1]");
      }
      reply.real(values == null ? Double.NaN : values.valueAt(quantile * (double) values.total()));
    }
  }

  /** {@code TDIGEST.CDF key value [value ...]}. */
  private static void cdf(ExecutionContext context, Args args, ReplyWriter reply) {
    Distribution values = distribution(context, args);
    reply.array(args.count() - 2);
    for (int word = 2; word < args.count(); word++) {
      double value = Sketches.realAt(args, word, BAD_CDF);
      reply.real(values == null ? Double.NaN : values.weightBelow(value) / (double) values.total());
    }
  }

  /** {@code TDIGEST.RANK key value [value ...]} and {@code TDIGEST.REVRANK}. */
  private static void rank(
      ExecutionContext context, Args args, ReplyWriter reply, boolean reversed) {
    Distribution values = distribution(context, args);
    reply.array(args.count() - 2);
    for (int word = 2; word < args.count(); word++) {
      double value = Sketches.realAt(args, word, BAD_VALUE);
      if (values == null) {
        reply.integer(RANK_IF_EMPTY);
      } else if (reversed ? values.isAboveAll(value) : values.isBelowAll(value)) {
        reply.integer(-1);
      } else {
        double below = values.weightBelow(value);
        // The nearest integer, and the lower one for a half.
        reply.integer((long) Math.ceil((reversed ? (double) values.total() - below : below) - 0.5));
      }
    }
  }

  /** {@code TDIGEST.BYRANK key rank [rank ...]} and {@code TDIGEST.BYREVRANK}. */
  private static void byRank(
      ExecutionContext context, Args args, ReplyWriter reply, boolean reversed) {
    Distribution values = distribution(context, args);
    reply.array(args.count() - 2);
    for (int word = 2; word < args.count(); word++) {
      long rank = args.longAt(word, BAD_RANK);
      if (rank < 0) {
        throw TDigestWrites.refusal("rank needs to be non negative");
      }
      if (values == null) {
        reply.real(Double.NaN);
      } else if (rank >= values.total()) {
        reply.real(reversed ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
      } else {
        reply.real(values.valueAt((double) (reversed ? values.total() - 1 - rank : rank)));
      }
    }
  }

  /** {@code TDIGEST.TRIMMED_MEAN key low high}. */
  private static void trimmedMean(ExecutionContext context, Args args, ReplyWriter reply) {
    Distribution values = distribution(context, args);
    double low = Sketches.realAt(args, 2, BAD_LOW);
    double high = Sketches.realAt(args, 3, BAD_HIGH);
    if (Math.min(low, high) < 0 || Math.max(low, high) > 1) {
      throw TDigestWrites.refusal("low_cut_percentile and high_cut_percentile should be in [0,1]");
    }
    if (low >= high) {
      throw TDigestWrites.refusal("low_cut_percentile should be lower than high_cut_percentile");
    }
    reply.real(values == null ? Double.NaN : values.trimmedMean(low, high));
  }

  /** {@code TDIGEST.INFO key}. There is one list, so nothing is unmerged. */
  private static void info(ExecutionContext context, Args args, ReplyWriter reply) {
    TDigestValue digest = digest(context, args);
    reply.map(9);
    Sketches.field(reply, "Compression", digest.compression);
    Sketches.field(reply, "Capacity", digest.capacity());
    Sketches.field(reply, "Merged nodes", digest.centroids().count());
    Sketches.field(reply, "Unmerged nodes", 0);
    Sketches.field(reply, "Merged weight", digest.observations());
    Sketches.field(reply, "Unmerged weight", 0);
    Sketches.field(reply, "Observations", digest.observations());
    Sketches.field(reply, "Total compressions", digest.compressions());
    Sketches.field(reply, "Memory usage", digest.sizeBytes());
  }
}
