package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.shard.EffectReader.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Two regions of one shard each, whose operations travel only when a test says so. */
final class RegionPair {
  static final long START_MS = 1_700_000_000_000L;
  static final int SLICE = 4096;

  final RegionShard a;
  final RegionShard b;

  RegionPair() {
    this(1);
  }

  RegionPair(int databases) {
    this(new RegionShard(START_MS, false, databases), new RegionShard(START_MS, false, databases));
  }

  /** Links two shards that have the same data. */
  RegionPair(RegionShard a, RegionShard b) {
    this.a = a;
    this.b = b;
    a.switchOn(1, Set.of(2), SLICE);
    b.switchOn(2, Set.of(1), SLICE);
  }

  void advance(long ms) {
    a.advance(ms);
    b.advance(ms);
  }

  /** Lets time pass, runs the timers and commits. */
  void pass(long ms) {
    advance(ms);
    a.tick();
    b.tick();
    a.commit();
    b.commit();
  }

  /** The committed operations of a shard's own region. */
  static List<Operation> ownOperations(RegionShard shard) {
    shard.commit();
    List<Operation> operations = new ArrayList<>();
    for (List<Effect> batch : shard.batches) {
      for (Effect effect : batch) {
        Args args = Args.of(effect.words());
        if (JournalEffects.isOperation(args)
            && JournalEffects.stamp(args).region() == shard.journal.ownId()) {
          operations.add(JournalEffects.operation(args, effect.database()));
        }
      }
    }
    return operations;
  }

  /** Delivers all that one region has written, repetitions included. */
  void send(RegionShard from, RegionShard to) {
    assertEquals(RegionJournal.Applied.DONE, offer(from, to));
  }

  RegionJournal.Applied offer(RegionShard from, RegionShard to) {
    List<Operation> operations = ownOperations(from);
    from.primary.beginTurn();
    Stamp mark =
        RegionShard.stateOf(from.primary.keyspaces()).nextStamp(from.primary.time().logTime());
    advance(1);
    to.journal.notePeer(mark.region(), 0, from.journal.acknowledgedTime());
    RegionJournal.Applied outcome =
        to.journal.apply(mark.region(), SlotSet.ALL, Stamp.ZERO, operations, mark);
    to.commit();
    return outcome;
  }

  /** Exchanges operations and marks until both regions agree and have no journal. */
  void converge() {
    settle();
    a.checkReplica();
    b.checkReplica();
    assertEquals(Data.of(a.replica), Data.of(b.replica));
  }

  /** As {@link #converge}, without comparing anything. */
  void settle() {
    for (int round = 0; round == 0 || (round < 100 && journals() > 0); round++) {
      advance(50);
      send(a, b);
      send(b, a);
      a.tick();
      b.tick();
    }
    assertEquals(0, journals());
  }

  private long journals() {
    return a.journal.stats().journals() + b.journal.stats().journals();
  }
}
