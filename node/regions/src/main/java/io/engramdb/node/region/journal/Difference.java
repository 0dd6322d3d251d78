package io.engramdb.node.region.journal;

import static io.engramdb.node.region.journal.Patch.word;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ByteDifference;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.OperationCommand;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.operations.StreamDifference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the ordinary commands that turn a live value into the result of a refresh. Their size
 * follows what differs, and not the size of the value. Single use.
 */
final class Difference {
  /** A shorter string is replaced whole. */
  private static final int MIN_PATCHED_BYTES = 256;

  /** A smaller patch is not compared with a replacement. */
  private static final int SMALL_PATCH_BYTES = 1024;

  /** A larger module value is replaced if little of it remains. */
  private static final int MAX_COMPARED_BYTES = 1 << 20;

  /** Each takes a comparison of the lists. */
  private static final int MAX_TRIED_REMOVALS = 8;

  private final byte[] key;
  private final Base wanted;
  private final @Nullable List<Operation> causes;
  private Patch patch;

  /**
   * Prepares the comparison.
   *
   * @param causes the operations that have made the values differ; null if there are other causes
   */
  Difference(byte[] key, Base wanted, @Nullable List<Operation> causes) {
    this.key = key;
    this.wanted = wanted;
    this.causes = causes;
    patch = new Patch(key);
  }

  /** Returns no commands if the values and deadlines are equal. */
  List<Args> from(@Nullable Value live, long liveDeadline) {
    Value value = wanted.value();
    long deadline = wanted.expireAtMs();
    if (value == null) {
      if (live != null) {
        patch.add("del");
      }
      return patch.commands();
    }
    if (live == null || live.type() != value.type() || !patch(live, value)) {
      return replacement(value, deadline).commands();
    }
    if (deadline != liveDeadline && deadline == Entry.NO_EXPIRY) {
      patch.add("persist");
    } else if (deadline != liveDeadline) {
      patch.add("pexpireat", Numbers.bytes(deadline));
    }
    if (mayBeCheaperToReplace(value)) {
      Patch replacement = replacement(value, deadline);
      return (replacement.sizeBytes() < patch.sizeBytes() ? replacement : patch).commands();
    }
    return patch.commands();
  }

  /** As after a late deletion. A replaced stream would lose this region's consumer groups. */
  private boolean mayBeCheaperToReplace(Value value) {
    return patch.sizeBytes() > SMALL_PATCH_BYTES
        && !wanted.isPartial()
        && !(value instanceof StreamValue)
        && (value instanceof StringValue || patch.sizeBytes() > value.sizeBytes() / 4);
  }

  private Patch replacement(Value value, long deadline) {
    Patch replacement = new Patch(key);
    boolean expires = deadline != Entry.NO_EXPIRY;
    if (!(value instanceof StringValue string)) {
      byte[] time = Numbers.bytes(expires ? deadline : 0);
      replacement.add("restore", time, ValueDump.encode(value), word("REPLACE"), word("ABSTTL"));
      return replacement;
    }
    // A bitmap may consist almost only of zeros.
    List<ByteDifference.Range> ranges = differingRanges(StringValue.zeros(0), string);
    long sparseBytes =
        ranges.stream().mapToLong(each -> patch.commandBytes() + each.to() - each.from()).sum();
    boolean isSparse = string.length() >= MIN_PATCHED_BYTES && sparseBytes < string.length() / 2;
    byte[] start = isSparse ? new byte[0] : string.toArray();
    if (expires) {
      replacement.add("set", start, word("PXAT"), Numbers.bytes(deadline));
    } else {
      replacement.add("set", start);
    }
    if (isSparse) {
      writeRanges(replacement, string, ranges);
    }
    return replacement;
  }

  /** Changes the value and keeps the key. Returns false if it cannot. */
  private boolean patch(Value live, Value value) {
    return switch (value) {
      case StringValue string -> patchString((StringValue) live, string);
      case ListValue list -> patchList((ListValue) live, list);
      case StreamValue stream -> patchStream((StreamValue) live, stream);
      case HashValue _, SetValue _, SortedSetValue _ -> patchMembers(live, value);
      case ModuleValue module -> patchModuleValue((ModuleValue) live, module);
    };
  }

  private boolean patchString(StringValue live, StringValue string) {
    if (string.length() < Math.max(MIN_PATCHED_BYTES, live.length())) {
      return ByteDifference.areEqual(live, string);
    }
    writeRanges(patch, string, differingRanges(live, string));
    return true;
  }

  private List<ByteDifference.Range> differingRanges(StringValue old, StringValue string) {
    return ByteDifference.of(old, string, patch.commandBytes());
  }

  /** The last range comes first, so that the string grows only once. */
  private static void writeRanges(Patch to, StringValue string, List<ByteDifference.Range> ranges) {
    for (ByteDifference.Range range : ranges.reversed()) {
      byte[] bytes = string.toArray(range.from(), range.to() - range.from());
      to.add("setrange", Numbers.bytes(range.from()), bytes);
    }
  }

  /** One LREM may remove elements anywhere, so repeating it can be the shortest way. */
  private boolean patchList(ListValue live, ListValue list) {
    boolean found = ListDifference.patch(live, list, patch);
    List<Args> removals = causes == null ? List.of() : wideRemovals(causes);
    ListValue rest = live;
    List<Args> repeated = new ArrayList<>();
    for (Args removal : removals) {
      if (found && patch.sizeBytes() <= SMALL_PATCH_BYTES / 2) {
        break;
      }
      long count = removal.longOr(2, 0);
      ListValue shorter = (ListValue) rest.copy();
      int limit = count == 0 ? Integer.MAX_VALUE : (int) Math.abs(count);
      if (shorter.remove(ByteRange.of(removal.copy(3)), limit, count < 0) == 0
          || shorter.size() == 0) {
        continue;
      }
      repeated.add(removal);
      Patch candidate = new Patch(key);
      repeated.forEach(each -> candidate.add("lrem", each.copy(2), each.copy(3)));
      if (ListDifference.patch(shorter, list, candidate)
          && (!found || candidate.sizeBytes() < patch.sizeBytes())) {
        patch = candidate;
        rest = shorter;
        found = true;
      } else {
        repeated.removeLast();
      }
    }
    return found;
  }

  private static List<Args> wideRemovals(List<Operation> operations) {
    return operations.stream()
        .filter(operation -> operation.is(OperationCommand.LREM))
        .map(Operation::command)
        .filter(request -> request.count() == 4 && isWide(request.longOr(2, 1)))
        .limit(MAX_TRIED_REMOVALS)
        .toList();
  }

  private static boolean isWide(long count) {
    return count != 1 && count != -1 && count > Integer.MIN_VALUE && count <= Integer.MAX_VALUE;
  }

  private boolean patchStream(StreamValue live, StreamValue stream) {
    List<byte[][]> changes =
        causes == null || causes.stream().anyMatch(Operation::restoresEntries)
            ? StreamDifference.commands(key, live, stream)
            : StreamDifference.commands(key, live, stream, causes);
    changes.forEach(patch::addCommand);
    return true;
  }

  private boolean patchModuleValue(ModuleValue live, ModuleValue value) {
    // Comparing could take a copy of a divisible value that fills the shard.
    if (live.sizeBytes() > Math.max(MAX_COMPARED_BYTES, 4 * value.sizeBytes())) {
      return false;
    }
    List<byte[][]> changes = value.commandsFrom(key, live);
    if (changes == null) {
      return Arrays.equals(ValueDump.encode(live), ValueDump.encode(value));
    }
    changes.forEach(patch::addCommand);
    return true;
  }

  private boolean patchMembers(Value live, Value collection) {
    List<byte[]> written = new ArrayList<>();
    List<byte[]> removed = new ArrayList<>();
    for (byte[] member : differingMembers(live, collection)) {
      byte[] content = Members.content(collection, member);
      if (content == null) {
        removed.add(member);
      } else if (collection instanceof HashValue) {
        written.addAll(List.of(member, content));
      } else if (collection instanceof SortedSetValue) {
        written.addAll(List.of(Doubles.bytes(Members.scoreOf(content)), member));
      } else {
        written.add(member);
      }
    }
    // Additions come first, so that the key never becomes empty.
    switch (collection) {
      case HashValue _ -> addBoth("hset", written, "hdel", removed);
      case SetValue _ -> addBoth("sadd", written, "srem", removed);
      default -> addBoth("zadd", written, "zrem", removed);
    }
    if (!Members.areIndependent(live) || !Members.areIndependent(collection)) {
      patchFieldDeadlines((HashValue) live, (HashValue) collection);
    }
    return true;
  }

  private List<byte[]> differingMembers(Value live, Value collection) {
    Map<Bytes, Stamp> named = wanted.named();
    if (named == null) {
      return Base.differingMembers(collection, live);
    }
    return named.keySet().stream()
        .map(Bytes::array)
        .filter(member -> !Members.agree(live, collection, member))
        .sorted(Arrays::compareUnsigned)
        .toList();
  }

  /** Follows the HSET, which has removed the deadlines of its fields. */
  private void patchFieldDeadlines(HashValue live, HashValue hash) {
    Map<Long, List<byte[]>> byDeadline = new TreeMap<>();
    hash.visitAll(
        (range, value, deadline) -> {
          byte[] name = range.copy();
          boolean isKept = Arrays.equals(value.copy(), Members.content(live, name));
          if (deadline != (isKept ? live.expireAtMs(ByteRange.of(name)) : HashValue.NO_EXPIRY)) {
            byDeadline.computeIfAbsent(deadline, _ -> new ArrayList<>()).add(name);
          }
        });
    byDeadline.forEach(
        (deadline, names) -> {
          names.addAll(0, List.of(word("FIELDS"), Numbers.bytes(names.size())));
          if (deadline == HashValue.NO_EXPIRY) {
            patch.addUnlessEmpty("hpersist", names);
          } else {
            names.addFirst(Numbers.bytes(deadline));
            patch.addUnlessEmpty("hpexpireat", names);
          }
        });
  }

  private void addBoth(String write, List<byte[]> written, String remove, List<byte[]> removed) {
    patch.addUnlessEmpty(write, written);
    patch.addUnlessEmpty(remove, removed);
  }
}
