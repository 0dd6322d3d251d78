package io.engramdb.node.server;

import io.engramdb.node.base.Failures;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.HostStatus;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.txlog.api.MemberRefusedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a member in a shared process, on a thread of its own. It takes the place of a process:
 * a failed start, a failed disk or SHUTDOWN ends this member and no other.
 */
final class HostedMember implements MemberExit {

  private static final Logger LOG = LoggerFactory.getLogger(HostedMember.class);

  private final Path file;
  private final NodeRuntime node;
  private final MemberLog log;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicReference<HostStatus.@Nullable Member> outcome = new AtomicReference<>();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private volatile @Nullable MemberRuntime runtime;
  private volatile boolean closed;
  private volatile boolean diskFailed;

  HostedMember(Path file, NodeRuntime node) {
    this.file = file;
    this.node = node;
    log = new MemberLog(file.toString());
  }

  /** Starts the member in the background, with flags that override its file. */
  void start(List<String> flags) {
    log.startThread("member", () -> run(flags));
  }

  /** Fails the member instead of starting it. */
  void refuse(IOException cause) {
    end(HostStatus.State.FAILED, Failures.reason(cause));
    closed = true;
  }

  private void run(List<String> flags) {
    try {
      serve(flags);
    } catch (ConfigException | IOException | RuntimeException e) {
      fail("Can't start", e);
    } catch (InterruptedException e) {
      stopped();
    }
    closeRuntime();
    node.release(file);
    closed = true;
  }

  private void serve(List<String> flags) throws ConfigException, IOException, InterruptedException {
    Configuration configuration =
        ServerArguments.load(node.features(), file, flags, System.getenv());
    log.follow(configuration);
    LogSettings settings = LogSettings.of(configuration);
    node.admit(file, settings);
    StartupSecurity.apply(configuration);
    HostNames.awaitOwn(configuration);
    FirstStart.awaitLog(configuration, this::hasEnded);
    StartFiles files = StartFiles.sync(configuration);
    MemberRuntime member =
        settings.self().role() == MemberSetting.Role.LOG_VOTER
            ? new VoterMember(configuration, this)
            : new DataMember(configuration, node, this);
    runtime = member;
    if (!hasEnded()) {
      member.start();
    }
    while (!ended.await(MemberRuntime.MAINTENANCE_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
      member.maintain();
      files.follow();
    }
  }

  private void closeRuntime() {
    MemberRuntime member = runtime;
    runtime = null;
    if (member != null) {
      member.close();
    }
  }

  /** Begins an orderly stop. Call it until the member has ended: SHUTDOWN ABORT can cancel one. */
  void requestStop() {
    MemberRuntime member = runtime;
    if (member == null) {
      stopped();
    } else if (!hasEnded() && stopping.compareAndSet(false, true)) {
      log.startThread(
          "shutdown",
          () -> {
            member.stop();
            stopping.set(false);
          });
    }
  }

  @Override
  public void stopped() {
    end(HostStatus.State.STOPPED, "");
  }

  @Override
  public void logFailed(int exitCode, Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof IOException) {
        if (!hasEnded()) {
          diskFailed = !(cause instanceof MemberRefusedException);
        }
        fail("Ending now", cause);
        return;
      }
    }
    // Anything else is a bug, after which no thread of the member may continue.
    ProcessEnd.logFailed(exitCode, cause);
  }

  private void fail(String event, Throwable cause) {
    if (!hasEnded()) {
      String reason = Failures.reason(cause);
      LOG.error("{}: {}", event, reason, cause instanceof RuntimeException ? cause : null);
      end(HostStatus.State.FAILED, reason);
    }
  }

  private void end(HostStatus.State state, String error) {
    outcome.compareAndSet(null, new HostStatus.Member(file.toString(), state, error));
    ended.countDown();
  }

  boolean isEnding() {
    return stopping.get() || hasEnded();
  }

  /** Whether the member has stopped or failed, so that the process may exit. */
  boolean hasEnded() {
    return ended.getCount() == 0;
  }

  /** Whether it has also released its ports, directory and memory. */
  boolean isClosed() {
    return closed;
  }

  /** Returns the exit code of a member that has ended. */
  int exitCode() {
    if (Objects.requireNonNull(outcome.get()).state() == HostStatus.State.STOPPED) {
      return ProcessEnd.STOPPED;
    }
    return diskFailed ? ProcessEnd.LOG_FAILED : ProcessEnd.NOT_STARTED;
  }

  HostStatus.Member status() {
    return closed
        ? Objects.requireNonNull(outcome.get())
        : new HostStatus.Member(file.toString(), HostStatus.State.RUNNING, "");
  }
}
