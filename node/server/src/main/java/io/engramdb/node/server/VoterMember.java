package io.engramdb.node.server;

import io.engramdb.node.admin.VoterAdmin;
import io.engramdb.node.clock.ClockProbes;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.encryption.VoterKeys;
import io.engramdb.node.monitoring.VoterHealth;
import io.engramdb.snapshot.objects.AtomicFiles;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.voter.LogVoterServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A log-only voter. It has no client port, so it writes its state to {@code status.json}. */
final class VoterMember implements MemberRuntime {

  private static final Logger LOG = LoggerFactory.getLogger(VoterMember.class);
  private static final long STATUS_INTERVAL_NANOS = 1_000_000_000;

  private final LogSettings settings;
  private final MemberExit exit;
  private final LogVoterServer voter;
  private final VoterAdmin admin;
  private final VoterHealth health;
  private final VoterDiskReporter disk;
  private final VoterKeys keys;
  private final Path statusFile;
  private long nextReportNanos = System.nanoTime();
  private boolean reportFailed;

  VoterMember(Configuration configuration, MemberExit exit) throws ConfigException, IOException {
    this.exit = exit;
    settings = LogSettings.of(configuration);
    voter =
        new LogVoterServer(settings.log(), cause -> exit.logFailed(ProcessEnd.LOG_FAILED, cause));
    admin = newAdmin(configuration, settings, voter);
    health = new VoterHealth(configuration, voter);
    disk =
        new VoterDiskReporter(
            voter, settings.log().directory(), () -> configuration.number("log-disk-reserve"));
    keys = new VoterKeys(voter, settings.log().directory());
    ClockProbes.answerOn(voter);
    statusFile = Path.of(configuration.text("dir"), "status.json");
  }

  private static VoterAdmin newAdmin(
      Configuration configuration, LogSettings settings, LogVoterServer voter) {
    ShardMembers members = new ShardMembers(settings);
    Supplier<List<MemberSetting>> current =
        () -> {
          synchronized (members) {
            members.follow(voter.members(), List.of());
            return members.now().members();
          }
        };
    return new VoterAdmin(
        configuration, () -> ClientTls.settings(configuration), voter, settings.self(), current);
  }

  @Override
  public void start() throws IOException {
    voter.start();
    LOG.info("Ready to vote, log port {}", settings.self().log().port());
    admin.start();
    health.start();
    disk.start();
    disk.also(keys::poll);
  }

  @Override
  public synchronized void maintain() {
    if (System.nanoTime() - nextReportNanos < 0) {
      return;
    }
    nextReportNanos = System.nanoTime() + STATUS_INTERVAL_NANOS;
    try {
      report();
      reportFailed = false;
    } catch (IOException e) {
      if (!reportFailed) {
        LOG.warn("can't write {}: {}", statusFile, e.getMessage());
      }
      reportFailed = true;
    }
  }

  private void report() throws IOException {
    LogStatus status = voter.status();
    Instant expiry = voter.certificateExpiry();
    String leader = status.leader() == null ? "null" : '"' + status.leader() + '"';
    String text =
        String.format(
            Locale.ROOT,
            "{\"pid\":%d,\"writtenMs\":%d,\"term\":%d,\"leader\":%s,\"leading\":%b,"
                + "\"commitIndex\":%d,\"flushedIndex\":%d,\"firstIndex\":%d,\"logBytes\":%d,"
                + "\"handOvers\":%d,\"recovering\":%b,\"certificateExpiryMs\":%d,"
                + "\"ready\":%b}%n",
            ProcessHandle.current().pid(),
            System.currentTimeMillis(),
            status.term(),
            leader,
            status.leading(),
            status.commitIndex(),
            status.flushedIndex(),
            status.firstIndex(),
            status.sizeBytes(),
            voter.handOverCount(),
            voter.isRecovering(),
            expiry == null ? null : expiry.toEpochMilli(),
            voter.state().isReady());
    AtomicFiles.replaceWithoutSync(statusFile, text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public synchronized void stop() {
    LOG.info("Stopping");
    voter.close();
    exit.stopped();
  }

  @Override
  public void close() {
    disk.close();
    health.close();
    admin.close();
    voter.close();
  }
}
