package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeyGroups;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Splits a command with several keys, such as MGET or DEL, into one request per slot. */
final class MultiKeyPlan implements Plan {
  /** An argument's range in its part, with room to grow, and its entry in the index. */
  private static final int WORD_BYTES = 20;

  private final CommandSpec spec;
  private final Predicate<Operation> permitted;

  /** For each key, the index of its part; null while the command is not split. */
  private int @Nullable [] partOfKey;

  MultiKeyPlan(CommandSpec spec, Predicate<Operation> permitted) {
    this.spec = spec;
    this.permitted = permitted;
  }

  /** The most heap that the parts of a request take, without large replies. */
  static long heapBytes(CommandSpec spec, Args args) {
    KeyGroups groups = KeyGroups.of(spec, args);
    // Each part repeats the arguments around the keys. Its overhead covers the command's name.
    long partBytes =
        Operation.OVERHEAD_BYTES
            + bytesOf(args, 1, groups.first())
            + bytesOf(args, groups.end(), args.count());
    return partBytes * Math.min(groups.count(), SlotSet.COUNT) + (long) WORD_BYTES * args.count();
  }

  private static long bytesOf(Args args, int from, int to) {
    long bytes = 0;
    for (int i = from; i < to; i++) {
      bytes += WORD_BYTES + args.length(i);
    }
    return bytes;
  }

  @Override
  public List<Request> split(Operation operation, Routes routes) {
    if (partOfKey != null) {
      return operation.parts;
    }
    if (routes.unsharded) {
      return List.of(Request.toShard(operation, routes.all.getFirst(), true));
    }
    // A primary refuses the whole command, where it would execute the permitted parts.
    if (!permitted.test(operation)) {
      return List.of(new Request(operation, Request.NEAREST));
    }
    Args args = operation.args;
    KeyGroups groups = KeyGroups.of(spec, args);
    partOfKey = new int[groups.count()];
    Map<Integer, Integer> partOfSlot = new HashMap<>();
    List<Request> parts = new ArrayList<>();
    for (int key = 0; key < partOfKey.length; key++) {
      int first = groups.first() + key * groups.step();
      int slot = SlotHash.slotOf(operation.database, args, first);
      partOfKey[key] = partOfSlot.computeIfAbsent(slot, _ -> parts.size());
      if (partOfKey[key] == parts.size()) {
        Request part = new Request(operation, slot);
        part.rewritten = new Args();
        part.rewritten.reset(args.array());
        append(part, args, 0, groups.first());
        parts.add(part);
      }
      append(parts.get(partOfKey[key]), args, first, first + groups.step());
    }
    parts.forEach(part -> append(part, args, groups.end(), args.count()));
    return Collections.unmodifiableList(parts);
  }

  private static void append(Request part, Args args, int from, int to) {
    for (int i = from; i < to; i++) {
      part.args().add(args, i);
    }
  }

  @Override
  public boolean passesThrough() {
    return partOfKey == null;
  }

  @Override
  public Iterable<byte[]> merge(List<Request> parts) {
    return ReplyMerger.merge(
        spec.routing().merge(), parts, Long.MAX_VALUE, requireNonNull(partOfKey));
  }
}
