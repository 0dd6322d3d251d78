package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Splits DEL, UNLINK, EXISTS, TOUCH, MGET and MSET into one request per slot. */
final class MultiKeyPlan implements Plan {
  /** An argument's range in its part, with room to grow, and its entry in the index. */
  private static final int WORD_BYTES = 20;

  private final String command;
  private final int wordsPerKey;
  private final Predicate<Operation> permitted;

  /** For each key, the index of its part; null while the command is not split. */
  private int @Nullable [] partOfKey;

  MultiKeyPlan(CommandSpec spec, Predicate<Operation> permitted) {
    command = spec.name();
    wordsPerKey = spec.keys().getFirst().step();
    this.permitted = permitted;
  }

  /** The most heap that the parts of a request take, without large replies. */
  static long heapBytes(CommandSpec spec, Args args) {
    long keys = args.count() / spec.keys().getFirst().step();
    return Operation.OVERHEAD_BYTES * Math.min(keys, SlotSet.COUNT)
        + (long) WORD_BYTES * args.count();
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
    partOfKey = new int[(args.count() - 1) / wordsPerKey];
    Map<Integer, Integer> partOfSlot = new HashMap<>();
    List<Request> parts = new ArrayList<>();
    for (int key = 0; key < partOfKey.length; key++) {
      int first = 1 + key * wordsPerKey;
      int slot = SlotHash.slotOf(args, first);
      partOfKey[key] = partOfSlot.computeIfAbsent(slot, _ -> parts.size());
      if (partOfKey[key] == parts.size()) {
        Request part = new Request(operation, slot);
        part.rewritten = new Args();
        part.rewritten.reset(args.array());
        part.rewritten.add(args.offset(0), args.length(0));
        parts.add(part);
      }
      for (int word = first; word < first + wordsPerKey; word++) {
        parts.get(partOfKey[key]).args().add(args.offset(word), args.length(word));
      }
    }
    return parts;
  }

  @Override
  public boolean passesThrough() {
    return partOfKey == null;
  }

  @Override
  public Iterable<byte[]> merge(List<Request> parts) {
    List<byte[]> error = Replies.firstError(parts);
    if (!error.isEmpty()) {
      return error;
    }
    return switch (command) {
      case "mset" -> Replies.of(parts.subList(0, 1));
      case "mget" -> () -> new MergedValues(Replies.collected(parts), requireNonNull(partOfKey));
      default -> Replies.reduce(Replies.of(parts), Long::sum);
    };
  }
}
