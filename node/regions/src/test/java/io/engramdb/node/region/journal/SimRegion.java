package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.region.Operation;
import io.engramdb.node.region.Stamp;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.Provenance;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** A region whose shards own quarters of the slots, and move them as a slot import does. */
final class SimRegion {
  static final int QUARTERS = 4;

  final int id;
  final List<RegionShard> shards = new ArrayList<>();

  /** Every committed operation, and by quarter the own ones and their mark. */
  final Set<Operation> logged = new HashSet<>();

  final List<List<Operation>> own = new ArrayList<>();
  final Stamp[] marks = new Stamp[QUARTERS];

  private final int[] owners = new int[QUARTERS];

  /** The quarter that is moving, or -1; its target; and the source's next batch to forward. */
  private int moving = -1;

  private int target;
  private int nextBatch;

  SimRegion(int id, Set<Integer> peers, int shardCount, long nowMs, boolean flash, int slice) {
    this.id = id;
    Arrays.fill(marks, Stamp.ZERO);
    for (int quarter = 0; quarter < QUARTERS; quarter++) {
      owners[quarter] = quarter % shardCount;
      own.add(new ArrayList<>());
    }
    for (int i = 0; i < shardCount; i++) {
      RegionShard shard = new RegionShard(nowMs, flash);
      shard.onCommit = batch -> batch.forEach(this::committed);
      shards.add(shard);
      decide(i, null, null);
      shard.switchOn(id, peers, slice);
    }
  }

  static SlotSet slots(int quarter) {
    return SlotSet.share(quarter, QUARTERS);
  }

  static int quarterOf(byte[] key) {
    return SlotHash.slotOf(key, 0, key.length) * QUARTERS / SlotSet.COUNT;
  }

  RegionShard owner(int quarter) {
    return shards.get(owners[quarter]);
  }

  private void committed(Effect effect) {
    Args args = Args.of(effect.words());
    if (effect.provenance().cause() == Provenance.Cause.SLOT_MOVE) {
      return;
    }
    if (JournalEffects.isOperation(args)) {
      Operation operation = JournalEffects.operation(args, 0);
      assertTrue(logged.add(operation), "an operation was logged twice");
      if (operation.stamp().region() == id) {
        own.get(quarterOf(operation.key())).add(operation);
        raise(quarterOf(operation.key()), operation.stamp());
      }
    } else if (JournalEffects.isMark(args) && JournalEffects.stamp(args).region() == id) {
      IntStream.range(0, QUARTERS)
          .filter(quarter -> !slots(quarter).common(JournalEffects.markSlots(args)).isEmpty())
          .forEach(quarter -> raise(quarter, JournalEffects.stamp(args)));
    }
  }

  private void raise(int quarter, Stamp stamp) {
    assertTrue(stamp.isAfter(marks[quarter]), "a slot's stamps went back");
    marks[quarter] = stamp;
  }

  private void decide(int number, Move leaving, Move arriving) {
    SlotSet owned = SlotSet.NONE;
    for (int quarter = 0; quarter < QUARTERS; quarter++) {
      owned = owners[quarter] == number ? owned.plus(slots(quarter)) : owned;
    }
    RegionShard shard = shards.get(number);
    shard.primary.beginTurn();
    shard.primary.replicated().decideSlots(ShardSlots.words(owned, leaving, arriving, false));
    shard.commit();
  }

  boolean isMoving() {
    return moving >= 0;
  }

  /** Copies a quarter's keys, journals and marks to the next shard. */
  void beginMove(int quarter) {
    moving = quarter;
    target = (owners[quarter] + 1) % shards.size();
    decide(target, null, move());
    RegionShard source = owner(quarter);
    source.commit();
    nextBatch = source.batches.size();
    JournalState state = RegionShard.stateOf(source.primary.keyspaces());
    List<byte[]> rows = new ArrayList<>();
    assertTrue(state.beginWalk(slots(quarter), Data.collecting(rows)).step(1_000_000));
    List<Effect> copy = new ArrayList<>();
    rows.forEach(row -> copy.add(new Effect(0, state.effectOfRow(row))));
    Keyspace keys = source.primary.keyspaces().database(0);
    keys.inspectAll(
        entry -> {
          if (quarterOf(entry.key()) == quarter) {
            byte[] deadline = Numbers.bytes(entry.expires() ? keys.expireAtMs(entry) : 0);
            byte[] payload = ValueDump.encode(entry.peekValue());
            copy.add(effect(word("RESTORE"), entry.key(), deadline, payload, word("ABSTTL")));
          }
        });
    runAsMove(shards.get(target), copy);
  }

  private Move move() {
    return new Move(slots(moving), "other", "move");
  }

  /** Gives the target what the source has committed since. */
  void forward() {
    RegionShard source = owner(moving);
    JournalState state = RegionShard.stateOf(source.replica);
    List<Effect> selected = new ArrayList<>();
    for (; nextBatch < source.batches.size(); nextBatch++) {
      for (Effect effect : source.batches.get(nextBatch)) {
        Args args = Args.of(effect.words());
        if (state.owns(args)) {
          Args part = state.restrict(args, slots(moving));
          if (part != null) {
            selected.add(
                effect(
                    IntStream.range(0, part.count()).mapToObj(part::copy).toArray(byte[][]::new)));
          }
        } else if (hasMovingKey(args)) {
          selected.add(effect);
        }
      }
    }
    runAsMove(shards.get(target), selected);
  }

  private boolean hasMovingKey(Args command) {
    List<byte[]> keys = new ArrayList<>();
    RegionShard.TABLE
        .resolve(command)
        .keys()
        .forEach(spec -> spec.visit(command, place -> keys.add(command.copy(place))));
    return keys.stream().anyMatch(key -> quarterOf(key) == moving);
  }

  /** Hands the quarter over, or gives the move up. The loser deletes its keys. */
  void endMove(boolean taken) {
    int from = owners[moving];
    RegionShard source = shards.get(from);
    source.primary.beginTurn();
    RegionShard.stateOf(source.primary.keyspaces())
        .beforeRelease(
            slots(moving), source.primary.nowMs(), source.primary.replicated().effects());
    owners[moving] = -1;
    decide(from, move(), null);
    owners[moving] = from;
    forward();
    owners[moving] = taken ? target : from;
    decide(target, null, null);
    decide(from, null, null);
    RegionShard loser = shards.get(taken ? from : target);
    List<Effect> removals = new ArrayList<>();
    loser
        .replica
        .database(0)
        .inspectAll(
            entry -> {
              if (quarterOf(entry.key()) == moving) {
                removals.add(effect(word("DEL"), entry.key()));
              }
            });
    runAsMove(loser, removals);
    moving = -1;
  }

  private static void runAsMove(RegionShard shard, List<Effect> effects) {
    shard.primary.beginTurn();
    assertNull(
        shard.primary.replicated().runFor(Provenance.SLOT_CLEANUP, effects, shard.primary.nowMs()));
    shard.commit();
  }

  private static Effect effect(byte[]... words) {
    return new Effect(0, words);
  }

  private static byte[] word(String text) {
    return text.getBytes(US_ASCII);
  }
}
