package io.engramdb.node.server;

import io.engramdb.node.base.Failures;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.HostFile;
import io.engramdb.node.config.HostStatus;
import io.engramdb.snapshot.time.RunningClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops the members of a shared process as its {@link HostFile} says. Thread-safe. */
final class MemberHost {

  private static final Logger LOG = LoggerFactory.getLogger(MemberHost.class);

  /** Above the sum of the limits in {@link MemberShutdown}. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(25);

  private static final Duration STOP_POLL = Duration.ofMillis(10);

  private final Path file;
  private final NodeRuntime node;
  private final Map<Path, HostedMember> members = new LinkedHashMap<>();
  private final Set<String> problems = new LinkedHashSet<>();
  private List<Path> wanted = List.of();
  private @Nullable HostFile lastRead;
  private @Nullable HostStatus written;
  private boolean stopping;

  MemberHost(Path file, NodeRuntime node) {
    this.file = file;
    this.node = node;
  }

  /** Applies the file and start requests, and writes the status. Never waits for a member. */
  synchronized void poll() {
    if (stopping) {
      return;
    }
    Set<String> logged = Set.copyOf(problems);
    problems.clear();
    readFile();
    for (Map.Entry<Path, HostedMember> each : Map.copyOf(members).entrySet()) {
      if (!wanted.contains(each.getKey())) {
        remove(each.getKey(), each.getValue());
      }
    }
    wanted.forEach(this::startIfDue);
    writeStatus();
    problems.stream().filter(each -> !logged.contains(each)).forEach(LOG::warn);
  }

  private void readFile() {
    try {
      HostFile read = HostFile.read(file);
      if (read.shards() != node.shares()) {
        problems.add("'shards' stays " + node.shares() + " until the process restarts");
      }
      // An editor may be halfway through saving, so a change counts when it is read twice.
      if (lastRead == null || read.equals(lastRead)) {
        wanted = read.members();
      }
      lastRead = read;
    } catch (ConfigException e) {
      problems.add("Keeping the current members: " + e.getMessage());
    }
  }

  private void remove(Path memberFile, HostedMember member) {
    member.requestStop();
    if (member.isClosed()) {
      members.remove(memberFile);
      LOG.info("Removed {}", memberFile);
    }
  }

  private void startIfDue(Path memberFile) {
    HostedMember current = members.get(memberFile);
    if (current == null) {
      // A removed member keeps its share of the heap until it has closed.
      if (members.size() < node.shares()) {
        start(memberFile);
      }
    } else if (current.isClosed()) {
      if (HostFile.isStartRequested(memberFile)) {
        start(memberFile);
      } else if (current.status().state() == HostStatus.State.FAILED) {
        problems.add(memberFile + " has failed: " + current.status().error());
      }
    } else if (!current.isEnding()) {
      discardStartRequest(memberFile);
    }
  }

  private void start(Path memberFile) {
    HostedMember member = new HostedMember(memberFile, node);
    members.put(memberFile, member);
    writeStatus();
    try {
      member.start(HostFile.takeStartRequest(memberFile));
      LOG.info("Starting {}", memberFile);
    } catch (IOException e) {
      member.refuse(e);
      problems.add("Cannot take the start request: " + Failures.reason(e));
    }
  }

  /** Its flags must not apply to some later start. */
  private void discardStartRequest(Path memberFile) {
    try {
      HostFile.takeStartRequest(memberFile);
    } catch (IOException e) {
      problems.add("Cannot discard the start request: " + Failures.reason(e));
    }
  }

  private void writeStatus() {
    HostStatus status =
        new HostStatus(
            ProcessHandle.current().pid(),
            members.values().stream().map(HostedMember::status).toList());
    try {
      if (!status.equals(written)) {
        status.write(file);
        written = status;
      }
    } catch (IOException e) {
      problems.add("Cannot write the status: " + Failures.reason(e));
    }
  }

  synchronized void stop() {
    stopping = true;
    stopAll(members.values());
  }

  /** Stops members in parallel and waits until they have handed over and closed their logs. */
  static void stopAll(Collection<HostedMember> members) {
    long startNanos = RunningClock.nanoTime();
    while (!members.stream().allMatch(HostedMember::hasEnded)
        && RunningClock.nanoTime() - startNanos < STOP_LIMIT.toNanos()) {
      members.forEach(HostedMember::requestStop);
      LockSupport.parkNanos(STOP_POLL.toNanos());
    }
  }
}
