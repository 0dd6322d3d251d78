package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.engine.Entry;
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
 * passed such an entry keeps it as {@linkplain UndeliveredEntries undelivered}.
 */
@NullMarked
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
public final class LateEntries {
  /** The sequence numbers that a region generates equal its id modulo this. */
  public static final int SEQUENCE_MODULUS = 8;

  private static final String ANY_ORDER = "ANYORDER";

  /**
   * Replaces {@link #ANY_ORDER} in an effect that adds {@link UndeliveredEntries}. Replay cannot go
   * by the feature version, which a primary raises only when that has committed.
   */
  private static final String UNREAD = "UNREAD";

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

  /** Whether a word, following the key of an XADD, makes it an insertion. */
  public static boolean isKeyword(Args args, int word) {
    return args.is(word, ANY_ORDER) || args.is(word, UNREAD);
  }

  /** Whether an XADD has the form of {@link #request}, which clients cannot use. */
  static boolean isInsertion(ExecutionContext cx, Args args) {
    return cx.isReplicated()
        && isKeyword(args, 2)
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
      boolean unread = args.is(2, UNREAD) || choosesUnread(cx, stream, id);
      stream.groups().forEach(group -> offer(cx, group, id, unread));
      cx.effects().begin(cx.db().index(), EffectWords.XADD, args.count() - 1);
      cx.effects().argument(args, 1);
      cx.effects().argument((unread ? UNREAD : ANY_ORDER).getBytes(US_ASCII));
      for (int word = ID_WORD; word < args.count(); word++) {
        cx.effects().argument(args, word);
      }
    } else {
      stream.append(id, fields, limits);
      StreamEffects.add(cx, args, id, FIELDS_WORD, false, 0, null);
    }
    cx.db().signal(entry);
  }

  private static boolean choosesUnread(ExecutionContext cx, StreamValue stream, StreamId id) {
    return (cx.runsOperation() || !cx.replaying())
        && cx.keyspaces().features().current().supportsUndeliveredEntries()
        && stream.groups().stream().anyMatch(group -> id.compareTo(group.lastId) <= 0);
  }

  private static void offer(ExecutionContext cx, StreamGroup group, StreamId id, boolean unread) {
    if (id.compareTo(group.lastId) > 0) {
      return;
    }
    if (group.entriesRead != StreamGroup.UNKNOWN && group.entriesRead < Long.MAX_VALUE) {
      group.entriesRead++;
    }
    if (group.pending(id) != null) {
      return;
    }
    if (unread) {
      UndeliveredEntries.add(cx, group, id);
    } else {
      cx.keyspaces().meetValueOfRedis88();
      group.release(id, null, 0);
    }
  }
}
