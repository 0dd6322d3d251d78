package io.engramdb.node.sim;

import static io.engramdb.node.sim.Mutation.answers;
import static io.engramdb.node.sim.Mutation.exchanges;
import static io.engramdb.node.sim.Mutation.redirects;
import static io.engramdb.node.sim.Mutation.skips;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.sim.TransactionSchedules.Schedule;
import java.lang.classfile.ClassTransform;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each rule of transactions is disabled once, and its schedule must then show the damage. */
@NullMarked
@Tag("long")
class TransactionMutationTest {
  private static final String PARTICIPANT = "transaction.participant.Participant";
  private static final String TWO_PHASE_COMMIT = "transaction.coordinator.TwoPhaseCommit";
  private static final String DRAFTS = "transaction.participant.Drafts";
  private static final String LOCK_RULES = "transaction.participant.LockRules";
  private static final String LOCKED_KEYS = "transaction.participant.LockedKeys";
  private static final String MUTANTS = "transaction.participant.TransactionMutants";

  private static final String LOCK_TABLE = "transaction.participant.LockTable";
  private static final String TIME_LAG = "transaction.coordinator.TimeLag";
  private static final String LISTING = "a wrong listing";
  private static final String HALF = "half a transaction";
  private static final String CYCLE = "not strictly serializable";
  private static final String STALE = "a write saw another value";

  /** The class that has a schedule's rule, the change that disables it, and the violation. */
  private record Mutant(String type, ClassTransform change, String violation) {}

  private static Mutant mutantOf(Schedule schedule) {
    return switch (schedule) {
      case PREPARE_IS_LOST ->
          new Mutant(PARTICIPANT, redirects("prepare", "committed", MUTANTS), HALF);
      case DECISION_IS_LOST ->
          new Mutant(TWO_PHASE_COMMIT, redirects("decide", "committed", MUTANTS), HALF);
      case LOST_DECISION_IS_ASKED_FOR ->
          new Mutant(TWO_PHASE_COMMIT, redirects("outcomeOf", "confirmed", MUTANTS), HALF);
      case APPLIED_EFFECTS_ARE_LOST ->
          new Mutant(PARTICIPANT, redirects("apply", "committed", MUTANTS), HALF);
      case DUPLICATE_RECREATES_A_DRAFT -> new Mutant(DRAFTS, skips("execute", "nextLong"), STALE);
      case WRITE_MEETS_A_PREPARED_READ ->
          new Mutant(PARTICIPANT, redirects("prepare", "take", MUTANTS + "$WrittenKeys"), CYCLE);
      case READ_MEETS_A_PREPARED_KEY ->
          new Mutant(LOCKED_KEYS, skips("examine", "isPrepared"), CYCLE);
      case REPLICA_READ_MEETS_A_PREPARED_KEY ->
          new Mutant(LOCKED_KEYS, exchanges("inLinearizableRead", "lockedOut"), CYCLE);
      case DEPOSED_PRIMARY_IS_ASKED ->
          new Mutant(TWO_PHASE_COMMIT, skips("outcomeOf", "getEpoch"), HALF);
      case DEPOSED_PRIMARY_IS_READ ->
          new Mutant(PARTICIPANT, redirects("confirm", "confirm", MUTANTS), CYCLE);
      case READER_LOSES_ITS_LOCKS ->
          new Mutant(PARTICIPANT, redirects("confirm", "take", MUTANTS + "$AnyDraft"), CYCLE);
      case KEY_CHANGES_DURING_A_READ -> new Mutant(LOCK_TABLE, skips("changing", "forEach"), CYCLE);
      case LOCKS_IN_OPPOSITE_ORDERS ->
          new Mutant(LOCK_RULES, redirects("waitsFor", "compare", MUTANTS), "no progress");
      case PREPARED_KEY_IS_DUE, MEMORY_FILLS_BESIDE_A_PREPARED_KEY ->
          new Mutant("engine.Keyspaces", answers("isPinned", 0), STALE);
      case PREPARED_KEY_MOVES -> new Mutant(LOCKED_KEYS, answers("hasPreparedKeysIn", 0), HALF);
      case DEPOSED_TARGET_SEES_A_RELEASE ->
          new Mutant("resharding.SlotMover", answers("isSettled", 1), "two shards serve");
      case LOCKED_KEY_IS_DUE ->
          new Mutant(LOCK_TABLE, answers("isLocked", 0), "an expiry has dropped");
      case READ_MEETS_A_DUE_LOCKED_KEY ->
          new Mutant(LOCKED_KEYS, answers("isDue", 0), "a read has seen an expired key");
      case LEASE_WAITS_FOR_A_LOCK ->
          new Mutant(TIME_LAG, skips("answered", "waited"), "a TTL counts");
      case LEASE_WAITS_FOR_A_BUSY_SHARD ->
          new Mutant(TIME_LAG, answers("delayedSince", 0), "a TTL counts");
      case RESTARTED_DRAFT_HAS_WRITTEN ->
          new Mutant(DRAFTS, skips("execute", "restart"), "a write has run twice");
      case READERS_OVERLAP ->
          new Mutant("transaction.common.LockMode", skips("of", "getShares"), "no progress");
      case READER_FOLLOWS_A_WAITING_WRITER ->
          new Mutant(LOCKED_KEYS, answers("queuesBehindClient", 0), "a reader has passed");
      case LISTING_MEETS_A_PREPARED_KEY ->
          new Mutant(LOCK_RULES, skips("lockListing", "hasPreparedKeysAmong"), LISTING);
      case WRITE_MEETS_A_LISTING ->
          new Mutant(LOCK_TABLE, skips("blockersOf", "anyMatch"), LISTING);
      case WRITE_MEETS_A_PREPARED_LISTING ->
          new Mutant(LOCKED_KEYS, skips("examine", "isListed"), LISTING);
      case SLOT_MOVES_DURING_A_LISTING -> new Mutant(DRAFTS, answers("servesListings", 1), LISTING);
      case PARTICIPANT_PUBLISHES_NEXT ->
          new Mutant(
              "transaction.common.MessageOrder", skips("afterArrival", "hasNext"), "messages are");
      case PARTICIPANT_HAS_PUBLISHED ->
          new Mutant("transaction.Transactions", skips("prepare", "getPublishes"), "messages are");
      case VALUE_TRAVELS_AS_IT_EXPIRES ->
          new Mutant(
              "transaction.participant.DraftRunner",
              skips("fixTime", "getExpireAtMs"),
              "time has moved");
      case SHARD_JOINS_LATE -> new Mutant(TIME_LAG, answers("standstillMs", 0), "time has moved");
      case OTHER_SHARD_IS_FULL ->
          new Mutant(
              "transaction.coordinator.AttemptScripts", answers("isAdmittedBy", 1), "a full shard");
    };
  }

  @ParameterizedTest
  @EnumSource
  void aMissingRuleIsDetected(Schedule schedule) {
    assertEquals(List.of(), schedule.violations());
    Mutant mutant = mutantOf(schedule);
    String found =
        Mutation.of(schedule.name(), mutant.type(), mutant.change())
            .noticedBy("call TransactionMutationTest " + schedule);
    assertTrue(found != null && found.startsWith(mutant.violation()), found);
  }

  /** Runs in a mutation's class loader. */
  static @Nullable String firstViolation(String schedule) {
    return Schedule.valueOf(schedule).violations().stream().findFirst().orElse(null);
  }
}
