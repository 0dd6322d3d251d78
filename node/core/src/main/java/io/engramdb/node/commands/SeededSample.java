package io.engramdb.node.commands;

import io.engramdb.node.base.Xxh3;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.value.ElementVisitor;
import io.engramdb.node.engine.value.SetValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The members of {@code SPOP key count SEED seed}, the operation of a pop that is too large to name
 * them. They have the lowest hashes, so the choice depends on neither the set's encoding nor its
 * history. Logs hold such operations, so the hash must not change.
 */
@NullMarked
final class SeededSample {
  static final String SEED = "SEED";
  static final int SEED_WORD = 4;

  private SeededSample() {}

  static boolean isRequested(ExecutionContext cx, Args args) {
    return cx.runsOperation() && args.count() == SEED_WORD + 1 && args.is(SEED_WORD - 1, SEED);
  }

  /** Chooses at least one member, and at most all. */
  static ElementList of(ExecutionContext cx, SetValue set, int count, long seed) {
    cx.memory().require((long) Long.BYTES * set.size());
    long highest = hashAtRank(set, count - 1, seed);
    ElementList chosen = new ElementList(cx.memory());
    List<byte[]> tied = new ArrayList<>();
    forEach(
        set,
        member -> {
          long hash = hash(member, seed);
          if (hash < highest) {
            chosen.text(member, 0, member.length);
          } else if (hash == highest) {
            tied.add(member);
          }
        });
    tied.sort(Arrays::compareUnsigned);
    tied.subList(0, count - chosen.size()).forEach(member -> chosen.text(member, 0, member.length));
    return chosen;
  }

  private static long hashAtRank(SetValue set, int rank, long seed) {
    long[] hashes = new long[set.size()];
    int[] next = {0};
    forEach(set, member -> hashes[next[0]++] = hash(member, seed));
    Arrays.sort(hashes);
    return hashes[rank];
  }

  private static long hash(byte[] member, long seed) {
    return (Xxh3.hash64(member, member.length) ^ seed) * 0x9E3779B97F4A7C15L;
  }

  private static void forEach(SetValue set, Consumer<byte[]> action) {
    set.forEach(
        new ElementVisitor() {
          @Override
          public boolean text(byte[] array, int offset, int length) {
            action.accept(Arrays.copyOfRange(array, offset, offset + length));
            return true;
          }

          @Override
          public boolean integer(long value) {
            action.accept(Numbers.bytes(value));
            return true;
          }
        });
  }
}
