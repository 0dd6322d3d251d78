package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.MemberDirectoryException.Reason;
import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what happens to a member's log before Ratis opens it. Crash leftovers are trimmed. A
 * damaged log is trimmed only if other voters can supply the rest, or if an operator accepts the
 * loss.
 */
@NullMarked
final class LogRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

  private final MemberDirectory directory;
  private final LogInspection log;
  private final StoredMembership membership;
  private final VoteSuspension suspension;

  /** Reads the directory; changes nothing. */
  LogRecovery(MemberDirectory directory, LogPosition snapshot) throws IOException {
    this.directory = directory;
    log =
        new LogInspection(
            directory.segments(), snapshot, FlushMark.read(directory.flushMarkFile()));
    membership = new StoredMembership(directory);
    suspension = new VoteSuspension(directory);
  }

  LogInspection log() {
    return log;
  }

  StoredMembership membership() {
    return membership;
  }

  VoteSuspension suspension() {
    return suspension;
  }

  /** Returns the other voters of the stored membership; empty if none is stored. */
  Optional<List<String>> otherVoters(String self) {
    return Optional.ofNullable(membership.newest())
        .or(() -> Optional.ofNullable(log.membership()))
        .map(
            entry ->
                entry.getConfigurationEntry().getPeersList().stream()
                    .map(peer -> peer.getId().toStringUtf8())
                    .filter(name -> !name.equals(self))
                    .toList());
  }

  /**
   * Prepares the directory for a start.
   *
   * @throws IOException if the log is damaged and has no other voter; nothing was changed then
   */
  void prepare(TxLogConfig config) throws IOException {
    boolean hasPeers =
        otherVoters(config.self())
            .map(names -> !names.isEmpty())
            .orElseGet(
                () ->
                    config.members().stream()
                        .anyMatch(each -> each.votes() && !each.name().equals(config.self())));
    if (!hasPeers && (log.isDamaged() || suspension.isActive())) {
      throw refusal();
    }
    recoverTerm(hasPeers && config.selfMember().votes());
    if (log.isDamaged() || (hasPeers && membership.isLost() && log.membership() == null)) {
      LOG.error(
          "The log in {} is damaged: {}",
          directory.root(),
          log.isDamaged() ? log.problem() : "its membership is unreadable");
      if (config.selfMember().votes()) {
        suspension.begin(log.last().term());
      }
    }
    new SegmentTrimmer(directory, log).run();
    membership.reset(membership.newest());
    suspension.reached(log.last().term());
    if (suspension.isActive()) {
      LOG.warn(
          "{} does not vote until it has recovered its log from a leader that the other members"
              + " elect",
          config.self());
    }
  }

  /** A term is durable before any entry of it is written, so a lower one is damage. */
  private void recoverTerm(boolean votesWithPeers) throws IOException {
    TermFile file = new TermFile(directory);
    // A snapshot proves nothing here: it may have been fetched from another member.
    if (file.read() >= (log.usable().isEmpty() ? 0 : log.last().term())) {
      return;
    }
    LOG.error("The term stored in {} is unreadable or older than the log", directory.root());
    if (votesWithPeers) {
      file.requireReadable();
      suspension.begin(log.last().term());
    } else {
      file.write(Math.max(0, log.last().term()));
    }
  }

  /** Gives up the entries after the usable log and lets the member vote with what remains. */
  void acceptLoss() throws IOException {
    // The new term keeps new entries apart from lost ones at the same index.
    suspension.begin(log.last().term());
    new SegmentTrimmer(directory, log).run();
    LogEntryProto stored = membership.newest();
    LogEntryProto inLog = log.membership();
    long end = log.last().index();
    if (stored != null && stored.getIndex() > end) {
      // Ratis would prefer a membership beyond the end of the log to all that are appended next.
      boolean useLog = end < 0 || (inLog != null && inLog.getIndex() == end);
      membership.reset(useLog ? inLog : stored.toBuilder().setIndex(end).build());
    }
    suspension.end();
  }

  private IOException refusal() {
    return MemberDirectory.refused(
        log.lacksBeginning() ? Reason.SNAPSHOT_TOO_OLD : Reason.LOG_DAMAGED,
        directory.root(),
        "has a damaged log ("
            + (log.isDamaged() ? log.problem() : "its repair was interrupted")
            + ") and no other voter to recover from; run 'engram log check' on it to see what a"
            + " repair would lose");
  }
}
