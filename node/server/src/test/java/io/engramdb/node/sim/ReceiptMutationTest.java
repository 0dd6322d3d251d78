package io.engramdb.node.sim;

import static io.engramdb.node.sim.Mutation.answers;
import static io.engramdb.node.sim.Mutation.exchanges;
import static io.engramdb.node.sim.Mutation.redirects;
import static io.engramdb.node.sim.Mutation.skips;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.engramdb.node.sim.ReceiptSchedules.Schedule;
import java.lang.classfile.ClassTransform;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each rule of receipts is disabled once, and its schedule must then end with a wrong reply. */
@NullMarked
@Tag("long")
class ReceiptMutationTest {
  private static final String MUTANTS = "proxy.ReceiptMutants";
  private static final String LINK = "proxy.LinkReceipts";
  private static final String LOOKUP = "proxy.ReceiptLookup";
  private static final String MESSAGES = "proxy.LostMessages";
  private static final String ATTEMPT = "transaction.coordinator.AttemptReceipts";

  static List<Arguments> mutants() {
    return List.of(
        arguments(
            Schedule.END_OF_PROMISE_IS_LOST,
            "proxy.RelayedSession",
            redirects("reviewPromise", "review", MUTANTS),
            "2"),
        arguments(
            Schedule.POP_IS_WOKEN, "shard.CommandExecutor", answers("logReceipt", 0), "[b, y]"),
        arguments(
            Schedule.TRANSACTION_SELECTS,
            "proxy.Dispatcher",
            skips("settle", "share"),
            "[1, +OK] 1"),
        arguments(Schedule.READ_IS_PARKED, LINK, answers("logParked", 0), "1 -TRYAGAIN 1"),
        arguments(
            Schedule.PRIMARY_DIES_AFTER_THE_COMMIT, "proxy.LinkRecovery", answers("add", 0), "2"),
        arguments(
            Schedule.SLOT_HAS_MOVED,
            "proxy.LinkRecovery",
            redirects("advance", "ofShard", MUTANTS),
            "closed"),
        arguments(
            Schedule.REQUEST_FOLLOWS_A_LOST_ONE,
            "proxy.Dispatcher",
            skips("send", "isRecovering"),
            "11 10"),
        arguments(Schedule.OLDER_PRIMARY_IS_ASKED, LOOKUP, answers("isOlderThan", 0), "closed"),
        arguments(
            Schedule.REQUEST_ARRIVES_LATE, "proxy.RelayHost", skips("attach", "disconnect"), "1 2"),
        arguments(Schedule.VOTE_ARRIVES_LATE, ATTEMPT, answers("cancelFenced", 0), "[2, 2]"),
        arguments(Schedule.VOTE_ARRIVES_LATE, LOOKUP, skips("ask", "fence"), "[2, 2]"),
        arguments(
            Schedule.WRITE_COMMITS_LATE, LOOKUP, redirects("beginPass", "confirm", MUTANTS), "2"),
        arguments(
            Schedule.DECISION_PRECEDES_A_HEARTBEAT, LINK, answers("awaitsReply", 0), "[2, 2]"),
        arguments(Schedule.IDLE_LINK_OUTLIVES_THE_LOG, LINK, answers("heartbeat", 0), "closed"),
        arguments(
            Schedule.LOG_IS_COMPACTED, "proxy.ReceiptScan", exchanges("UNKNOWN", "COMPLETE"), "2"),
        arguments(
            Schedule.READ_HAS_LEFT, "proxy.RecoveredReplies", answers("isOvertaken", 0), "1 1"));
  }

  static List<Arguments> mutantsOfTransactions() {
    return List.of(
        arguments(
            Schedule.COORDINATOR_DIES_AFTER_DECIDING,
            LOOKUP,
            answers("awaitsParticipants", 0),
            "[1, 1] applied"),
        arguments(Schedule.POP_ON_ANOTHER_SHARD, ATTEMPT, answers("isEmpty", 1), "[b, y]"),
        arguments(Schedule.DECISION_SELECTS, LINK, skips("decided", "applyTo"), "[1, 1, +OK] 1"),
        arguments(
            Schedule.REPLY_FOLLOWS_THE_DECISION, ATTEMPT, answers("log", 0), "[2, 2, default]"),
        arguments(
            Schedule.REPLY_FOLLOWS_THE_DECISION,
            "transaction.commands.ReplyPreview",
            answers("isPossible", 0),
            "closed"),
        arguments(
            Schedule.READ_PRECEDES_A_DECISION,
            LINK,
            answers("logParked", 0),
            "-TRYAGAIN +OK +QUEUED +QUEUED [2, 1]"),
        arguments(
            Schedule.REPLY_HAS_A_SECRET, "proxy.ReceiptRules", answers("mayLogReply", 1), "] 1"),
        arguments(
            Schedule.MESSAGE_DIES_WITH_THE_COORDINATOR,
            MESSAGES,
            answers("publish", 0),
            "heard []"),
        arguments(
            Schedule.MESSAGE_HAS_LEFT,
            MESSAGES,
            answers("hasSamePrimary", 0),
            "x], [smessage, {a}news, x]]"),
        arguments(
            Schedule.DUPLICATE_PRECEDES_THE_COMMIT,
            "shard.CommandExecutor",
            answers("dependOnWhatWasSeen", 0),
            "[+OK, 1] committed"));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"mutants", "mutantsOfTransactions"})
  void aMissingRuleIsDetected(Schedule schedule, String type, ClassTransform change, String end) {
    String replies =
        Mutation.of(schedule.name(), type, change)
            .noticedBy("call ReceiptMutationTest " + schedule);
    assertTrue(replies != null && replies.endsWith(end), replies);
  }

  /** Runs in a mutation's class loader. */
  static @Nullable String firstViolation(String name) {
    Schedule schedule = Schedule.valueOf(name);
    String replies = schedule.run();
    return replies.equals(schedule.expected) ? null : replies;
  }
}
