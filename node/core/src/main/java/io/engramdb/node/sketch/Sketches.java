package io.engramdb.node.sketch;

import static io.engramdb.node.command.KeyFlag.ACCESS;
import static io.engramdb.node.command.KeyFlag.INSERT;
import static io.engramdb.node.command.KeyFlag.RO;
import static io.engramdb.node.command.KeyFlag.RW;
import static io.engramdb.node.command.KeyFlag.UPDATE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyEvents;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.Traits;
import io.engramdb.node.commands.ScoreText;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.rdb.ValueDump;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/** Constants and helpers for the commands of the module {@code bf}. */
public final class Sketches {
  public static final ModuleInfo MODULE = new ModuleInfo("bf", 80800);

  /** Of all types but Bloom filters, which are older. */
  public static final FeatureVersion REQUIRED_VERSION = FeatureVersion.CLOCK_STEPS;

  /** The module sends no keyspace events. */
  public static final Traits WRITES = Traits.of(Traits.STORES, KeyEvents.NONE);

  public static final List<KeySpec> READ_KEY = List.of(KeySpec.key(1).with(RO, ACCESS));
  public static final List<KeySpec> ADDED_KEY = List.of(KeySpec.key(1).with(RW, INSERT));
  public static final List<KeySpec> UPDATED_KEY = List.of(KeySpec.key(1).with(RW, UPDATE));

  private Sketches() {}

  /** An error in the module's words, of which the first need not be {@code ERR}. */
  public static CommandError error(String text) {
    int space = text.indexOf(' ');
    return new CommandError(text.substring(0, space), text.substring(space + 1));
  }

  public static byte[] ascii(String text) {
    return text.getBytes(US_ASCII);
  }

  /**
   * Reserves what creating a filter takes besides the filter: the request's effect, and the key in
   * the database, in the words of the creation and in their effect.
   */
  public static void reserveCreation(ExecutionContext context, Args args) {
    context.memory().reserve(args.sizeBytes() + 3 * HeapCost.ofArray(args.length(1)));
  }

  /** Logs a command, whose name is the first word. */
  public static void record(ExecutionContext context, List<byte[]> words) {
    byte[][] arguments = words.subList(1, words.size()).toArray(byte[][]::new);
    context.effects().record(context.client().database, words.getFirst(), arguments);
  }

  /** Logs a filter that an operation has enlarged, which no other command of the module does. */
  public static void recordWhole(ExecutionContext context, Args args) {
    Entry entry = requireNonNull(context.db().find(args.copy(1)));
    byte[] deadline = Numbers.bytes(entry.expires() ? context.db().expireAtMs(entry) : 0);
    byte[] payload = ValueDump.encode(entry.value());
    record(
        context,
        List.of(
            ascii("RESTORE"), entry.key(), deadline, payload, ascii("REPLACE"), ascii("ABSTTL")));
  }

  /**
   * Takes the items that a full filter has refused out of a reported operation. Other regions would
   * make room for them.
   *
   * @param items the number of words at its end that are items
   */
  public static void withdraw(
      ExecutionContext context, Args operation, int items, IntPredicate isRefused) {
    int first = operation.count() - items;
    byte[][] kept =
        IntStream.range(0, operation.count())
            .filter(word -> word < first || !isRefused.test(word - first))
            .mapToObj(operation::copy)
            .toArray(byte[][]::new);
    requireNonNull(context.operations()).amend(kept.length == first ? null : Args.of(kept));
  }

  /** A request of these words, followed by {@code ITEMS} and the items if there are any. */
  public static Args withItems(List<byte[]> words, Args args, int firstItem) {
    List<byte[]> all = new ArrayList<>(words);
    if (firstItem < args.count()) {
      all.add(ascii("ITEMS"));
    }
    for (int at = firstItem; at < args.count(); at++) {
      all.add(args.copy(at));
    }
    return Args.of(all.toArray(byte[][]::new));
  }

  /** Parses a real number or an infinity. */
  public static double realAt(Args args, int word, CommandError otherwise) {
    double value = ScoreText.score(args.array(), args.offset(word), args.length(word));
    if (Double.isNaN(value)) {
      throw otherwise;
    }
    return value;
  }

  /** Parses an integer above zero. */
  public static long positiveAt(Args args, int word, CommandError otherwise) {
    long value = args.longOr(word, 0);
    if (value <= 0) {
      throw otherwise;
    }
    return value;
  }

  /** Adds a count that is not negative. A stored total may have any value. */
  public static long saturatedSum(long total, long count) {
    return Math.min(total, Long.MAX_VALUE - count) + count;
  }

  /** Writes one pair of an INFO reply. */
  public static void field(ReplyWriter reply, String name, long value) {
    reply.simple(name);
    reply.integer(value);
  }

  /** What {@code engram rdb dump} shows in place of a table. */
  public static String checksum(byte[] table) {
    CRC32 checksum = new CRC32();
    checksum.update(table);
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }
}
