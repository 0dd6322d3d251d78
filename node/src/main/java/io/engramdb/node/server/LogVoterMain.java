package io.engramdb.node.server;

import io.engramdb.node.admin.VoterAdmin;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.voter.LogVoterServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log-only voter's process, from its arguments to its exit code. It serves no client, so it says
 * how it is in a file, {@code status.json} in its directory, once a second.
 */
public final class LogVoterMain {
  private static final Logger LOG = LoggerFactory.getLogger(LogVoterMain.class);
  private static final long STATUS_INTERVAL_MS = 1000;

  private final LogVoterServer voter;
  private final Path statusFile;
  private final CountDownLatch stopping = new CountDownLatch(1);

  private LogVoterMain(LogVoterServer voter, Path statusFile) {
    this.voter = voter;
    this.statusFile = statusFile;
  }

  /**
   * Runs a voter until it is asked to stop.
   *
   * @param words configuration file (may be left out), then directives as flags
   * @return the exit code; see {@link ProcessEnd}
   */
  public static int run(List<String> words) {
    ProcessEnd.onUncaught();
    try {
      Configuration configuration = ServerArguments.load(words, System.getenv());
      LogOutput.follow(configuration);
      StartupSecurity.apply(configuration);
      HostNames.awaitOwn(configuration);
      LogSettings settings = LogSettings.of(configuration);
      if (settings.self().role() != MemberSetting.Role.LOG_VOTER) {
        throw new ConfigException(NodeRuntime.otherCommand(settings.self()));
      }
      LogVoterServer voter =
          new LogVoterServer(
              settings.log(), cause -> ProcessEnd.logFailed(ProcessEnd.LOG_FAILED, cause));
      Path directory = Path.of(configuration.text("dir"));
      LogVoterMain process = new LogVoterMain(voter, directory.resolve("status.json"));
      Runtime.getRuntime().addShutdownHook(new Thread(process::stop, "shutdown"));
      voter.start();
      LOG.info("Ready to vote, log port {}", settings.self().log().port());
      startAdmin(configuration, settings, voter);
      process.reportUntilStopped();
      return ProcessEnd.STOPPED;
    } catch (ConfigException | IOException refused) {
      ProcessEnd.notStarted(refused);
      return ProcessEnd.NOT_STARTED;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return ProcessEnd.STOPPED;
    }
  }

  private static void startAdmin(
      Configuration configuration, LogSettings settings, LogVoterServer voter) {
    ShardMembers members = new ShardMembers(settings);
    Supplier<List<MemberSetting>> current =
        () -> {
          synchronized (members) {
            members.follow(voter.members(), List.of());
            return members.now().members();
          }
        };
    new VoterAdmin(
            configuration, () -> ClientTls.settings(configuration), voter, settings.self(), current)
        .start();
  }

  private void reportUntilStopped() throws InterruptedException {
    boolean failed = false;
    do {
      try {
        report();
        failed = false;
      } catch (IOException e) {
        if (!failed) {
          LOG.warn("can't write {}: {}", statusFile, e.getMessage());
        }
        failed = true;
      }
    } while (!stopping.await(STATUS_INTERVAL_MS, TimeUnit.MILLISECONDS));
  }

  private void report() throws IOException {
    LogStatus status = voter.status();
    Instant expiry = voter.certificateExpiry();
    String leader = status.leader() == null ? "null" : '"' + status.leader() + '"';
    String text =
        ("{\"pid\":%d,\"writtenMs\":%d,\"term\":%d,\"leader\":%s,\"leading\":%b,"
                + "\"commitIndex\":%d,\"flushedIndex\":%d,\"firstIndex\":%d,\"logBytes\":%d,"
                + "\"handOvers\":%d,\"recovering\":%b,\"certificateExpiryMs\":%d}%n")
            .formatted(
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
                expiry == null ? null : expiry.toEpochMilli());
    Path fresh = statusFile.resolveSibling("status.json.new");
    Files.writeString(fresh, text);
    Files.move(
        fresh, statusFile, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }

  private void stop() {
    LOG.info("Stopping");
    stopping.countDown();
    voter.close();
    ProcessEnd.halt(ProcessEnd.STOPPED);
  }
}
