package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.region.journal.Reread.Slice;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Takes the steps of each shard's {@link Reread} one at a time, so that anything comes between. */
final class SimRereads {
  private static final class Pass {
    final Reread reread;

    /** Null until the log has been read. */
    ArrayDeque<Slice> slices;

    Pass(Reread reread) {
      this.reread = reread;
    }
  }

  long foldedOperations;

  private final Random random;
  private final Map<RegionShard, Pass> passes = new HashMap<>();

  SimRereads(Random random) {
    this.random = random;
  }

  /** {@code log} has the committed operations of all shards of the region. */
  void step(RegionShard shard, Collection<Operation> log) {
    Pass pass = passes.get(shard);
    if (pass == null) {
      if (shard.journal.spiller().waitingKeys() > 0) {
        passes.put(shard, new Pass(shard.journal.spiller().reread(0)));
      }
    } else if (!pass.reread.isValid() || (pass.slices != null && pass.slices.isEmpty())) {
      foldedOperations += passes.remove(shard).reread.foldedOperations();
    } else if (pass.slices == null) {
      pass.slices = pass.reread.prepare() ? read(pass.reread, log, 1 + random.nextInt(12)) : null;
    } else if (pass.reread.fold(List.of(pass.slices.getFirst()))) {
      pass.slices.removeFirst();
    }
  }

  /** Ends the running pass, and runs another, which closes every gap since nothing arrives. */
  void finish(RegionShard shard, Collection<Operation> log) {
    for (int round = 0; round < 2; round++) {
      int steps = 0;
      do {
        step(shard, log);
        if (passes.containsKey(shard)) {
          shard.commit();
        }
        assertTrue(++steps < 100_000, "a pass does not end");
      } while (passes.containsKey(shard));
    }
  }

  /** Forgets the pass of a primary that is gone. */
  void forget(RegionShard shard) {
    passes.remove(shard);
  }

  static ArrayDeque<Slice> read(Reread reread, Collection<Operation> log, int sliceOperations) {
    Map<Bytes, List<Operation>> byKey =
        log.stream()
            .filter(each -> each.stamp().ms() >= reread.fromMs() && reread.wants(each))
            .filter(each -> reread.slots().contains(slotOf(each.key())))
            .sorted(Comparator.comparing(Operation::stamp))
            .collect(
                Collectors.groupingBy(
                    each -> Bytes.wrap(each.key()), TreeMap::new, Collectors.toList()));
    ArrayDeque<Slice> slices = new ArrayDeque<>();
    for (List<Operation> all : byKey.values()) {
      for (int from = 0; from < all.size(); from += sliceOperations) {
        Stamp after = from == 0 ? Stamp.ZERO : all.get(from - 1).stamp();
        slices.add(
            new Slice(after, all.subList(from, Math.min(all.size(), from + sliceOperations))));
      }
    }
    return slices;
  }

  private static int slotOf(byte[] key) {
    return SlotHash.slotOf(key, 0, key.length);
  }
}
