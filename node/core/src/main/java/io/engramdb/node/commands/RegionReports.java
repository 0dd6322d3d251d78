package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ElementVisitor;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamFields;
import io.engramdb.node.engine.value.StreamId;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.rdb.ValueDump;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What handlers tell the {@link OperationRecorder} before a change. A pop becomes a removal by
 * value, because its position may hold another element in another region; only one that is too
 * large for that goes by position. Outside a region, every method does nothing.
 */
@NullMarked
final class RegionReports {
  private static final byte[] LPUSH = "LPUSH".getBytes(US_ASCII);
  private static final byte[] SADD = "SADD".getBytes(US_ASCII);
  private static final byte[] LTRIM = "LTRIM".getBytes(US_ASCII);
  private static final byte[] SPOP = "SPOP".getBytes(US_ASCII);
  private static final byte[] SEED = SeededSample.SEED.getBytes(US_ASCII);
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

  /** The same for an existing value. A divisible one may be far larger as a payload. */
  static void storing(ExecutionContext cx, Entry source) {
    long bytes = source.sizeBytes();
    if (cx.operations() != null && PayloadLimit.appliesTo(cx, source)) {
      bytes = Math.max(bytes, ValueDump.measure(source.value()));
      PayloadLimit.check(cx, bytes);
    }
    storing(cx, bytes);
  }

  /** False outside a region, and while one of its peers runs release 0.3. */
  static boolean isExtended(ExecutionContext cx) {
    OperationRecorder operations = cx.operations();
    return operations != null && operations.supportsExtendedOperations();
  }

  /** The command leaves that many of the value's elements. */
  static void shrinking(ExecutionContext cx, Value value, long remaining, long elements) {
    OperationRecorder operations = cx.operations();
    if (operations != null && remaining < elements) {
      operations.shrinkingTo((long) ((double) value.sizeBytes() * remaining / elements));
    }
  }

  /** Another region may have the key. */
  static void removingFromAbsentKey(ExecutionContext cx, Args args) {
    if (isExtended(cx)) {
      requireNonNull(cx.operations()).report(args);
    }
  }

  /** For an LTRIM that keeps the elements from one index to another. */
  static void trimming(ExecutionContext cx, Args args, Entry entry, int from, int to) {
    ListValue list = (ListValue) entry.value();
    if (isExtended(cx)) {
      shrinking(cx, list, Math.max(0, to - from + 1), list.size());
      requireNonNull(cx.operations()).report(args);
    } else {
      poppingByValue(cx, entry, list, from > to ? list.size() : from, true);
      poppingByValue(cx, entry, list, from > to ? 0 : list.size() - 1 - to, false);
    }
  }

  static void popping(ExecutionContext cx, Entry entry, ListValue list, int count, boolean head) {
    if (isExtended(cx)) {
      RemovalCost cost = new RemovalCost(cx);
      visitEnd(list, count, head, cost);
      shrinking(cx, list, list.size() - count, list.size());
      if (!cost.isAffordable()) {
        report(cx, LTRIM, entry.key(), head ? numbers(count, -1) : numbers(0, -1L - count));
        return;
      }
    }
    poppingByValue(cx, entry, list, count, head);
  }

  static void poppingByValue(
      ExecutionContext cx, Entry entry, ListValue list, int count, boolean head) {
    if (cx.operations() == null || count == 0) {
      return;
    }
    ElementList values = new ElementList(cx.memory());
    values.text(VALUES, 0, VALUES.length);
    visitEnd(list, count, head, values);
    report(cx, head ? EffectWords.LPOP : EffectWords.RPOP, entry.key(), values.all());
  }

  private static void visitEnd(ListValue list, int count, boolean head, ElementVisitor visitor) {
    if (head) {
      list.visitRange(0, count, visitor);
    } else {
      list.visitRangeBackwards(list.size() - 1, count, visitor);
    }
  }

  private static List<byte[]> numbers(long first, long second) {
    return List.of(Numbers.bytes(first), Numbers.bytes(second));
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

  /** Whether {@link #removingMembers} may report these, and not {@link #poppingSample}. */
  static boolean namesAll(ExecutionContext cx, ElementList members) {
    return !isExtended(cx) || new RemovalCost(cx).add(members.size(), members.contentBytes());
  }

  /** For a pop of a {@link SeededSample}. */
  static void poppingSample(ExecutionContext cx, Args args, SetValue set, int count, long seed) {
    shrinking(cx, set, set.size() - count, set.size());
    report(cx, SPOP, args.copy(1), List.of(Numbers.bytes(count), SEED, Numbers.bytes(seed)));
  }

  static void poppingAllMembers(ExecutionContext cx, Args args, SetValue set) {
    if (isExtended(cx)) {
      RemovalCost cost = new RemovalCost(cx);
      set.forEach(cost);
      if (!cost.isAffordable()) {
        poppingSample(cx, args, set, set.size(), cx.random().nextLong());
        return;
      }
    }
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

  /** For a ZREMRANGEBY command that removes these ranks. */
  static void sweeping(
      ExecutionContext cx, Args args, SortedSetSweep sweep, Entry entry, int from, int count) {
    SortedSetValue set = (SortedSetValue) entry.value();
    if (isExtended(cx) && sweep.isContiguous(set)) {
      shrinking(cx, set, set.size() - count, set.size());
      requireNonNull(cx.operations()).report(args);
    } else {
      poppingRanks(cx, entry, set, from, count);
    }
  }

  static void poppingRanks(
      ExecutionContext cx, Entry entry, SortedSetValue set, int from, int count) {
    if (cx.operations() == null || count == 0) {
      return;
    }
    if (isExtended(cx)) {
      RemovalCost cost = new RemovalCost(cx);
      set.visitRange(from, count, (_, _, length, _) -> cost.add(1, length));
      if (!cost.isAffordable()) {
        boolean highest = from > 0 && from + count == set.size();
        List<byte[]> ranks = highest ? numbers(-count, -1) : numbers(from, from + count - 1L);
        shrinking(cx, set, set.size() - count, set.size());
        report(cx, EffectWords.ZREMRANGEBYRANK, entry.key(), ranks);
        return;
      }
    }
    ElementList members = new ElementList(cx.memory());
    set.visitRange(from, count, (array, offset, length, _) -> members.text(array, offset, length));
    report(cx, EffectWords.ZREM, entry.key(), members.all());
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

  /** Reports those of these words that name no entry here, because another region may have it. */
  static void deletingAbsentEntries(
      ExecutionContext cx, Args args, @Nullable StreamValue stream, int firstWord, int count) {
    if (!isExtended(cx)) {
      return;
    }
    List<byte[]> absent = new ArrayList<>();
    for (int word = firstWord; word < firstWord + count; word++) {
      if (stream == null || !stream.contains(StreamIds.strict(args, word, 0))) {
        absent.add(args.copy(word));
      }
    }
    if (!absent.isEmpty()) {
      report(cx, EffectWords.XDEL, args.copy(1), absent);
    }
  }

  static void deletingEntries(ExecutionContext cx, Args args, List<StreamId> ids) {
    if (cx.operations() != null && !ids.isEmpty()) {
      report(cx, EffectWords.XDEL, args.copy(1), ids.stream().map(StreamId::text).toList());
    }
  }

  static void report(ExecutionContext cx, byte[] name, byte[] key, List<byte[]> arguments) {
    OperationRecorder operations = cx.operations();
    if (operations != null) {
      List<byte[]> words = new ArrayList<>(List.of(name, key));
      words.addAll(arguments);
      cx.memory().reserve(words.stream().mapToLong(word -> word.length).sum());
      operations.report(Args.of(words.toArray(byte[][]::new)));
    }
  }
}
