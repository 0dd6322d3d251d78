package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.Entry;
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
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.operations.StreamDifference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the ordinary commands that turn a live value into the result of a refresh. Single use. */
final class Difference {
  /** A shorter string is replaced whole. */
  private static final int MIN_PATCHED_BYTES = 256;

  private final byte[] key;
  private final Base wanted;
  private final @Nullable List<Operation> causes;
  private final List<Args> commands = new ArrayList<>();

  /**
   * Prepares the comparison.
   *
   * @param causes operations that name every stream entry that may differ; null if unknown
   */
  Difference(byte[] key, Base wanted, @Nullable List<Operation> causes) {
    this.key = key;
    this.wanted = wanted;
    this.causes = causes;
  }

  /** Returns no commands if the values and deadlines are equal. */
  List<Args> from(@Nullable Value live, long liveDeadline) {
    Value value = wanted.value();
    long deadline = wanted.expireAtMs();
    if (value == null) {
      if (live != null) {
        add("del");
      }
    } else if (live == null || live.type() != value.type() || !patch(live, value)) {
      replace(value, deadline);
    } else if (deadline != liveDeadline && deadline == Entry.NO_EXPIRY) {
      add("persist");
    } else if (deadline != liveDeadline) {
      add("pexpireat", Numbers.bytes(deadline));
    }
    return commands;
  }

  private void replace(Value value, long deadline) {
    boolean expires = deadline != Entry.NO_EXPIRY;
    if (!(value instanceof StringValue string)) {
      byte[] time = Numbers.bytes(expires ? deadline : 0);
      add("restore", time, ValueDump.encode(value), word("REPLACE"), word("ABSTTL"));
    } else if (expires) {
      add("set", string.range().copy(), word("PXAT"), Numbers.bytes(deadline));
    } else {
      add("set", string.range().copy());
    }
  }

  /** Changes the value and keeps the key. Returns false, without commands, if it cannot. */
  private boolean patch(Value live, Value value) {
    return switch (value) {
      case StringValue string -> patchString((StringValue) live, string);
      case ListValue list -> patchList((ListValue) live, list);
      case StreamValue stream -> patchStream((StreamValue) live, stream);
      case HashValue _, SetValue _, SortedSetValue _ -> patchMembers(live, value);
      case ModuleValue _ -> Arrays.equals(ValueDump.encode(live), ValueDump.encode(value));
    };
  }

  private boolean patchString(StringValue live, StringValue string) {
    byte[] old = live.array();
    byte[] bytes = string.array();
    int first = Arrays.mismatch(old, 0, live.length(), bytes, 0, string.length());
    if (first < 0) {
      return true;
    }
    if (string.length() < Math.max(MIN_PATCHED_BYTES, live.length())) {
      return false;
    }
    int end = string.length();
    while (end <= live.length() && old[end - 1] == bytes[end - 1]) {
      end--;
    }
    add("setrange", Numbers.bytes(first), Arrays.copyOfRange(bytes, first, end));
    return true;
  }

  /** Keeps the longest run of common elements that it finds, and rewrites both ends. */
  private boolean patchList(ListValue live, ListValue list) {
    ListOverlap overlap = ListOverlap.of(live, list);
    if (overlap.length() == 0) {
      return false;
    }
    if (overlap.length() < live.size()) {
      long last = overlap.inFirst() + overlap.length() - 1L;
      add("ltrim", Numbers.bytes(overlap.inFirst()), Numbers.bytes(last));
    }
    int end = overlap.inSecond() + overlap.length();
    addUnlessEmpty("lpush", ListOverlap.elements(list, 0, overlap.inSecond()).reversed());
    addUnlessEmpty("rpush", ListOverlap.elements(list, end, list.size() - end));
    return true;
  }

  private boolean patchStream(StreamValue live, StreamValue stream) {
    List<byte[][]> changes =
        causes == null
            ? StreamDifference.commands(key, live, stream)
            : StreamDifference.commands(key, live, stream, causes);
    changes.forEach(words -> commands.add(Args.of(words)));
    return true;
  }

  private boolean patchMembers(Value live, Value collection) {
    if (!Members.areIndependent(live) || !Members.areIndependent(collection)) {
      return areEqual((HashValue) live, (HashValue) collection);
    }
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

  /** Compares the deadlines of fields too. */
  private static boolean areEqual(HashValue live, HashValue hash) {
    boolean[] equal = {live.fullSize() == hash.fullSize()};
    hash.visitAll(
        (name, value, expireAtMs) ->
            equal[0] &=
                Arrays.equals(Members.content(live, name.copy()), value.copy())
                    && live.expireAtMs(name) == expireAtMs);
    return equal[0];
  }

  private void addBoth(String write, List<byte[]> written, String remove, List<byte[]> removed) {
    addUnlessEmpty(write, written);
    addUnlessEmpty(remove, removed);
  }

  private void addUnlessEmpty(String name, List<byte[]> arguments) {
    if (!arguments.isEmpty()) {
      add(name, arguments.toArray(byte[][]::new));
    }
  }

  private void add(String name, byte[]... arguments) {
    byte[][] words = new byte[2 + arguments.length][];
    words[0] = word(name);
    words[1] = key;
    System.arraycopy(arguments, 0, words, 2, arguments.length);
    commands.add(Args.of(words));
  }

  private static byte[] word(String text) {
    return text.getBytes(US_ASCII);
  }
}
