package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamFields;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamTrim;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.rdb.ValueDump;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What handlers tell the {@link OperationRecorder} before a change. A removal by position becomes
 * one by value, because the position may hold another element in another region. Outside a region,
 * every method does nothing.
 */
@NullMarked
final class RegionReports {
  private static final byte[] LPUSH = "LPUSH".getBytes(US_ASCII);
  private static final byte[] SADD = "SADD".getBytes(US_ASCII);
  private static final byte[] ZREM = "ZREM".getBytes(US_ASCII);
  private static final byte[] VALUES = ListRemoval.VALUES.getBytes(US_ASCII);

  /** A PUT holds a value as payload, as operation and in the log. */
  private static final int PUT_COPIES = 3;

  private RegionReports() {}

  static void deleting(ExecutionContext cx, Args args, int word) {
    OperationRecorder operations = cx.operations();
    if (operations != null) {
      operations.deleting(args.copy(word));
    }
  }

  /** Requests the memory for the PUT of a value, since a refusal after the change is a rollback. */
  static void storing(ExecutionContext cx, long valueBytes) {
    if (cx.operations() != null) {
      cx.memory().require(PUT_COPIES * valueBytes);
    }
  }

  static void popping(ExecutionContext cx, Entry entry, ListValue list, int count, boolean head) {
    if (cx.operations() == null || count == 0) {
      return;
    }
    ElementList values = new ElementList(cx.memory());
    values.text(VALUES, 0, VALUES.length);
    if (head) {
      list.visitRange(0, count, values);
    } else {
      list.visitRangeBackwards(list.size() - 1, count, values);
    }
    report(cx, head ? EffectWords.LPOP : EffectWords.RPOP, entry.key(), values.all());
  }

  /** Report it before the pop, so that a list which is its own destination keeps its deadline. */
  static void pushing(ExecutionContext cx, Args args, int word, byte[] element, boolean head) {
    if (cx.operations() != null) {
      report(cx, head ? LPUSH : EffectWords.RPUSH, args.copy(word), List.of(element));
    }
  }

  static void removingMembers(ExecutionContext cx, Args args, List<byte[]> members) {
    if (cx.operations() != null) {
      report(cx, EffectWords.SREM, args.copy(1), members);
    }
  }

  static void removingAllMembers(ExecutionContext cx, Args args, SetValue set) {
    if (cx.operations() != null) {
      ElementList members = new ElementList(cx.memory());
      set.forEach(members);
      removingMembers(cx, args, members.all());
    }
  }

  /** For {@code SMOVE source destination member}. */
  static void movingMember(ExecutionContext cx, Args args) {
    if (cx.operations() != null) {
      report(cx, EffectWords.SREM, args.copy(1), List.of(args.copy(3)));
      report(cx, SADD, args.copy(2), List.of(args.copy(3)));
    }
  }

  static void removingRanks(
      ExecutionContext cx, Entry entry, SortedSetValue set, int from, int count) {
    if (cx.operations() == null || count == 0) {
      return;
    }
    ElementList members = new ElementList(cx.memory());
    set.visitRange(from, count, (array, offset, length, _) -> members.text(array, offset, length));
    report(cx, ZREM, entry.key(), members.all());
  }

  static void creatingStream(ExecutionContext cx, Args args, int word) {
    if (cx.operations() != null) {
      List<byte[]> arguments = List.of(new byte[] {'0'}, ValueDump.encode(new StreamValue()));
      report(cx, EffectWords.RESTORE, args.copy(word), arguments);
    }
  }

  static void addingEntry(ExecutionContext cx, Args args, StreamId id, StreamFields fields) {
    OperationRecorder operations = cx.operations();
    if (operations != null) {
      operations.report(Args.of(LateEntries.request(args.copy(1), id, fields)));
    }
  }

  /** For a trim that ignores the groups. */
  static void trimming(ExecutionContext cx, Args args, StreamValue stream, StreamTrim trim) {
    long count = cx.operations() == null ? 0 : stream.trimmedCount(trim);
    if (count > 0) {
      deletingEntries(cx, args, stream.ids(StreamId.MIN, count));
    }
  }

  static void deletingEntries(ExecutionContext cx, Args args, List<StreamId> ids) {
    if (cx.operations() != null && !ids.isEmpty()) {
      report(cx, EffectWords.XDEL, args.copy(1), ids.stream().map(StreamId::text).toList());
    }
  }

  private static void report(ExecutionContext cx, byte[] name, byte[] key, List<byte[]> arguments) {
    OperationRecorder operations = cx.operations();
    if (operations != null) {
      List<byte[]> words = new ArrayList<>(List.of(name, key));
      words.addAll(arguments);
      cx.memory().reserve(words.stream().mapToLong(word -> word.length).sum());
      operations.report(Args.of(words.toArray(byte[][]::new)));
    }
  }
}
