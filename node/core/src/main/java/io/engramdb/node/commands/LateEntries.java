package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.PendingEntry;
import io.engramdb.node.engine.value.StreamFields;
import io.engramdb.node.engine.value.StreamGroup;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.ValueLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Stream entries of several regions, which arrive out of the order of their ids. A group that has
 * passed such an entry gets it as a released pending entry that was never delivered.
 */
@NullMarked
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
public final class LateEntries {
  /** The sequence numbers that a region generates equal its id modulo this. */
  public static final int SEQUENCE_MODULUS = 8;

  private static final String ANY_ORDER = "ANYORDER";
  static final int ID_WORD = 3;
  static final int FIELDS_WORD = 4;

  private static final CommandError TAKEN = CommandError.err("the stream has an entry of this ID");

  private LateEntries() {}

  /** The first id from this one on that the region may generate; smaller if there is none. */
  static StreamId inOwnSequence(ExecutionContext cx, StreamId id) {
    OperationRecorder operations = cx.operations();
    if (operations == null) {
      return id;
    }
    long seq = id.seq() + Math.floorMod(operations.region() - id.seq(), SEQUENCE_MODULUS);
    return new StreamId(Long.compareUnsigned(seq, id.seq()) < 0 ? id.ms() + 1 : id.ms(), seq);
  }

  /** {@code XADD key ANYORDER id field value ...}. */
  public static byte[][] request(byte[] key, StreamId id, StreamFields fields) {
    List<byte[]> words =
        IntStream.range(0, 2 * fields.pairs()).mapToObj(word -> fields.word(word).copy()).toList();
    return request(key, id.text(), words);
  }

  static byte[][] request(byte[] key, byte[] id, List<byte[]> fieldsAndValues) {
    List<byte[]> words = new ArrayList<>(FIELDS_WORD + fieldsAndValues.size());
    Collections.addAll(words, EffectWords.XADD, key, ANY_ORDER.getBytes(US_ASCII), id);
    words.addAll(fieldsAndValues);
    return words.toArray(byte[][]::new);
  }

  /** Every argument of an operation that could be the id of an entry that it adds or deletes. */
  public static List<StreamId> idsNamedBy(Args request) {
    boolean adds = request.count() > ID_WORD && request.is(2, ANY_ORDER);
    List<StreamId> ids = new ArrayList<>();
    for (int word = 2; word < (adds ? FIELDS_WORD : request.count()); word++) {
      StreamId id = StreamIds.parse(request.array(), request.offset(word), request.length(word), 0);
      if (id != null) {
        ids.add(id);
      }
    }
    return ids;
  }

  /** Whether an XADD has the form of {@link #request}, which clients cannot use. */
  static boolean isInsertion(ExecutionContext cx, Args args) {
    return cx.isReplicated()
        && args.is(2, ANY_ORDER)
        && (cx.replaying()
            || cx.keyspaces().features().current().isAtLeast(FeatureVersion.EXTENSIONS));
  }

  /** Runs {@link #request}. Its effect is an ordinary XADD if the id is the greatest so far. */
  static void insert(ExecutionContext cx, Args args, ValueLimits limits) {
    StreamId id = StreamIds.strict(args, ID_WORD, 0);
    if (args.count() % 2 != 0 || id.isZero()) {
      throw CommandError.SYNTAX;
    }
    Entry entry = Typed.find(cx, args, 1);
    StreamValue stream = Typed.stream(entry);
    if (entry == null || stream == null) {
      stream = new StreamValue();
      entry = cx.db().add(args.array(), args.offset(1), args.length(1), stream);
    }
    boolean isLate = id.compareTo(stream.lastId()) <= 0;
    if (isLate && stream.contains(id)) {
      throw TAKEN;
    }
    cx.db().edit(entry);
    StreamFields fields = new StreamCommands.Fields(args, FIELDS_WORD);
    if (isLate) {
      stream.insert(id, fields, limits);
      stream.groups().forEach(group -> offer(cx, group, id));
      cx.effects().request(cx.db().index(), args);
    } else {
      stream.append(id, fields, limits);
      StreamEffects.add(cx, args, id, FIELDS_WORD, false, 0, null);
    }
    cx.db().signal(entry);
  }

  private static void offer(ExecutionContext cx, StreamGroup group, StreamId id) {
    if (id.compareTo(group.lastId) > 0) {
      return;
    }
    if (group.entriesRead != StreamGroup.UNKNOWN && group.entriesRead < Long.MAX_VALUE) {
      group.entriesRead++;
    }
    if (group.pending(id) == null) {
      cx.keyspaces().meetStreamOfRedis88();
      group.release(id, null, 0);
    }
  }

  /**
   * The late entries that a group has yet to deliver, up to a count or all for 0. Those that were
   * deleted meanwhile are included, and do not count.
   */
  static List<PendingEntry> undelivered(
      ExecutionContext cx, StreamValue stream, StreamGroup group, long count) {
    if (group.releasedCount() == 0 || cx.operations() == null) {
      return List.of();
    }
    List<PendingEntry> late = new ArrayList<>();
    long wanted = count == 0 ? Long.MAX_VALUE : count;
    int released = group.releasedCount();
    PendingEntry pending = group.firstPending(StreamId.MIN);
    while (pending != null && released > 0 && wanted > 0) {
      released -= pending.isReleased() ? 1 : 0;
      if (pending.isReleased() && pending.deliveryCount() == 0) {
        late.add(pending);
        wanted -= stream.contains(pending.id()) ? 1 : 0;
      }
      pending = group.pendingAfter(pending);
    }
    return late;
  }

  /** As {@link #undelivered}, but acknowledges the deleted ones, as nobody else would. */
  static List<PendingEntry> take(ExecutionContext cx, Entry entry, StreamGroup group, long count) {
    StreamValue stream = (StreamValue) entry.value();
    List<PendingEntry> late = undelivered(cx, stream, group, count);
    if (late.isEmpty()) {
      return late;
    }
    acknowledge(cx, entry, group, late.stream().filter(p -> !stream.contains(p.id())).toList());
    return late.stream().filter(pending -> stream.contains(pending.id())).toList();
  }

  /** Acknowledges pending entries, and logs that. */
  static void acknowledge(
      ExecutionContext cx, Entry entry, StreamGroup group, List<PendingEntry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    cx.db().editUnwatched(entry);
    EffectRecorder effects = cx.effects();
    effects.begin(cx.db().index(), EffectWords.XACK, 2 + entries.size());
    effects.argument(entry.key());
    effects.argument(group.name().array());
    for (PendingEntry pending : entries) {
      effects.argument(pending.id().text());
      group.acknowledge(pending);
    }
  }

  /**
   * Runs {@code XGROUP SETID key group id ACKED}: another region has acknowledged everything up to
   * the id. Creates the group if necessary, and never moves it back.
   */
  static void acknowledgeUpTo(ExecutionContext cx, Args args, Entry entry) {
    StreamId id = StreamIds.strict(args, 4, 0);
    StreamValue stream = (StreamValue) entry.value();
    StreamGroup group = stream.group(args.bytes(3));
    if (group == null) {
      cx.db().editUnwatched(entry);
      stream.addGroup(args.bytes(3), id, StreamGroup.UNKNOWN);
      byte[][] words = {"CREATE".getBytes(US_ASCII), args.copy(2), args.copy(3), id.text()};
      cx.effects().record(cx.db().index(), EffectWords.XGROUP, words);
      return;
    }
    List<PendingEntry> done = new ArrayList<>();
    PendingEntry pending = group.firstPending(StreamId.MIN);
    while (pending != null && pending.id().compareTo(id) <= 0) {
      done.add(pending);
      pending = group.pendingAfter(pending);
    }
    acknowledge(cx, entry, group, done);
    if (id.compareTo(group.lastId) > 0) {
      cx.db().editUnwatched(entry);
      group.lastId = id;
      group.entriesRead = StreamGroup.UNKNOWN;
      StreamEffects.setId(cx, args, 2, group);
    }
  }
}
