package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.TxLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.NullMarked;

/** Checks and repairs the log of a stopped member, holding its directory lock until closed. */
@NullMarked
public final class LogRepair implements Closeable {
  /** The condition of a log. */
  public enum Verdict {
    OK,
    /** The next start trims something that was never acknowledged or is in the snapshot. */
    TORN,
    /** Entries that may have been acknowledged are unusable. */
    DAMAGED,
    /** The damage was trimmed, and the member waits for its peers to supply the rest. */
    RECOVERING
  }

  /**
   * The result of a check.
   *
   * @param lastKeptIndex the last entry that a repair keeps, in the log or the snapshot
   * @param lostEntries how many entries are known to follow it
   * @param unreadableEntries how many of those are missing or fail their checksum
   */
  public record Report(
      Verdict verdict,
      String problem,
      long lastKeptIndex,
      long lostEntries,
      long unreadableEntries,
      List<String> otherVoters) {}

  private final IdentityMarker identity;
  private final MemberDirectory directory;

  /** Locks a log directory; fails if its member is running. */
  public LogRepair(Path root) throws IOException {
    identity = IdentityMarker.read(root.resolve(MemberDirectory.MARKER));
    directory = MemberDirectory.openOffline(root, identity.shard());
  }

  /** Returns whether the path is a member's log directory. */
  public static boolean isLog(Path root) {
    return Files.isRegularFile(root.resolve(MemberDirectory.MARKER));
  }

  public UUID shard() {
    return identity.shard();
  }

  /**
   * Checks the log without changing it.
   *
   * @param snapshot position of the snapshot that the member would start from
   * @param lost receives the readable records that a repair would drop
   */
  public Report check(LogPosition snapshot, TxLog.ReplayConsumer lost) throws IOException {
    LogRecovery recovery = new LogRecovery(directory, snapshot);
    LogInspection log = recovery.log();
    List<String> voters = recovery.otherVoters(identity.member()).orElse(List.of());
    if (identity.votes() && !voters.isEmpty()) {
      new TermFile(directory).requireReadable();
    }
    long kept = log.last().index();
    if (!log.isDamaged()) {
      Verdict intact = log.problem().isEmpty() ? Verdict.OK : Verdict.TORN;
      return new Report(
          recovery.suspension().outlasts(log.last().term()) ? Verdict.RECOVERING : intact,
          log.problem(),
          kept,
          0,
          0,
          voters);
    }
    AtomicLong readable = new AtomicLong();
    long highest =
        log.readUnusable(
            (entry, _) -> {
              readable.incrementAndGet();
              if (entry.hasStateMachineLogEntry()) {
                ByteString data = entry.getStateMachineLogEntry().getLogData();
                lost.record(
                    entry.getTerm(),
                    entry.getIndex(),
                    RecordEnvelope.header(data).kind(),
                    RecordEnvelope.payload(data));
              }
            });
    return new Report(
        Verdict.DAMAGED,
        log.problem(),
        kept,
        highest - kept,
        Math.max(0, highest - kept - readable.get()),
        voters);
  }

  /** Passes on one line per readable entry, oldest first. Returns what it could not read. */
  public List<String> dump(Consumer<String> lines) throws IOException {
    return LogDump.read(directory.segments(), lines);
  }

  /** Drops what {@link #check} reported as lost; returns where the original files are kept. */
  public Path repair(LogPosition snapshot) throws IOException {
    new LogRecovery(directory, snapshot).acceptLoss();
    return directory.setAside();
  }

  /** Returns the position up to which the log was compacted. */
  public LogPosition floor() throws IOException {
    return FloorFile.read(directory.floorFile());
  }

  @Override
  public void close() throws IOException {
    directory.close();
  }
}
