package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.HostStatus;
import io.engramdb.node.orchestration.Poll;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The process of one member of a local cluster. It may host other members too.
 *
 * <p>Process numbers are used again by the system, so a number from a file proves nothing: a
 * process counts as the member's, and is signalled, only if its command line names the member's own
 * configuration file.
 */
final class MemberProcess {
  /** A log of earlier runs that is larger is put aside at a start; one such is kept. */
  private static final long MAX_LOG_BYTES = 64L << 20;

  private static final String MAIN_CLASS = ".EngramMain";
  private static final Duration EXEC_LIMIT = Duration.ofSeconds(5);
  private static final Duration LAUNCH_LIMIT = Duration.ofMinutes(1);
  private static final Duration KILL_LIMIT = Duration.ofMinutes(1);

  private final ClusterDirectory directory;
  private final ClusterMember member;

  MemberProcess(ClusterDirectory directory, ClusterMember member) {
    this.directory = directory;
    this.member = member;
  }

  /** The running process, if there is one. */
  Optional<ProcessHandle> find() {
    // It may have outlived its directory, or its starter may have died before writing the pid file.
    return recorded()
        .or(
            () ->
                ProcessHandle.allProcesses()
                    .filter(this::isServer)
                    .min(Comparator.comparingLong(ProcessHandle::pid)));
  }

  private Optional<ProcessHandle> recorded() {
    try {
      String text = Files.readString(directory.pidFile(member)).strip();
      return ProcessHandle.of(Long.parseLong(text))
          .filter(ProcessHandle::isAlive)
          .filter(process -> isOurs(process, directory.processFile(member)));
    } catch (IOException | NumberFormatException unknown) {
      return Optional.empty();
    }
  }

  /** Whether the command line of a process names this configuration file as one of its words. */
  static boolean isOurs(ProcessHandle process, Path configFile) {
    return Poll.value(EXEC_LIMIT, process::info, info -> !isBetweenPrograms(info))
        .arguments()
        .map(words -> List.of(words).contains(configFile.toString()))
        .orElse(false);
  }

  /**
   * During an exec of the launcher there are no arguments, but unlike in a zombie there is a
   * program.
   */
  private static boolean isBetweenPrograms(ProcessHandle.Info info) {
    return info.arguments().map(words -> words.length == 0).orElse(true)
        && info.command().isPresent()
        && info.startInstant()
            .filter(start -> start.plus(LAUNCH_LIMIT).isAfter(Instant.now()))
            .isPresent();
  }

  /** Stricter than {@link #isOurs}, which would also match an editor that has the file open. */
  private boolean isServer(ProcessHandle process) {
    List<String> words = arguments(process);
    int at =
        Collections.indexOfSubList(
            words, List.of(subcommand(), directory.processFile(member).toString()));
    return at > 0
        && (words.get(at - 1).endsWith(MAIN_CLASS) || words.get(at - 1).endsWith("/engram"));
  }

  static List<String> arguments(ProcessHandle process) {
    return process.info().arguments().map(List::of).orElse(List.of());
  }

  /** Whether a process is past the launcher and its JVM has no flag that starts with this text. */
  static boolean lacksFlag(ProcessHandle process, String flag) {
    List<String> words = arguments(process);
    return words.stream().anyMatch(word -> word.endsWith(MAIN_CLASS))
        && words.stream().noneMatch(word -> word.startsWith(flag));
  }

  /** Returns the process if the member itself runs in it. */
  Optional<ProcessHandle> findRunning() {
    return find()
        .filter(
            process ->
                !member.sharesProcess()
                    || hosted(process)
                        .filter(status -> status.state() == HostStatus.State.RUNNING)
                        .isPresent());
  }

  private Optional<HostStatus.Member> hosted(ProcessHandle process) {
    try {
      return HostStatus.find(
          directory.processFile(member), process.pid(), directory.configFile(member));
    } catch (IOException lostDirectory) {
      return Optional.empty();
    }
  }

  /**
   * Starts the process in a session of its own, so that it lives on when this command and its
   * terminal end.
   *
   * @param arguments words of the command line behind the configuration file
   */
  ProcessHandle start(String heap, List<String> jvmFlags, List<String> arguments) {
    Path log = output();
    try {
      if (Files.exists(log) && Files.size(log) > MAX_LOG_BYTES) {
        Files.move(log, log.resolveSibling("engram.log.1"), StandardCopyOption.REPLACE_EXISTING);
      }
      ProcessBuilder builder = new ProcessBuilder(Launcher.detached(command(arguments)));
      builder.directory(directory.ofProcess(member).toFile());
      builder.redirectInput(Path.of("/dev/null").toFile());
      builder.redirectErrorStream(true);
      builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      Map<String, String> environment = builder.environment();
      // What the user set for the command is not meant for the servers, but for these.
      Set<String> passed = Set.of("ENGRAM_JAVA_OPTS", "ENGRAM_REPLICA_REHEARSAL");
      environment.keySet().removeIf(name -> name.startsWith("ENGRAM_") && !passed.contains(name));
      environment.put("ENGRAM_HEAP", heap);
      environment.put("ENGRAM_BUILD", "no");
      environment.put("ENGRAM_JAVA", Launcher.java());
      environment.merge(
          "ENGRAM_JAVA_OPTS", String.join(" ", jvmFlags), (user, own) -> user + " " + own);

      ProcessHandle process = builder.start().toHandle();
      ClusterDirectory.writePrivate(directory.pidFile(member), process.pid() + "\n");
      return process;
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "can't start " + member.name(), e);
    }
  }

  private List<String> command(List<String> arguments) {
    List<String> words = new ArrayList<>();
    words.add(Launcher.script().toString());
    words.add(subcommand());
    words.add(directory.processFile(member).toString());
    words.addAll(arguments);
    return words;
  }

  /** The last thing that the process said, for an error message. */
  String lastLine() {
    String error =
        find()
            .filter(_ -> member.sharesProcess())
            .flatMap(this::hosted)
            .map(HostStatus.Member::error)
            .orElse("");
    if (!error.isEmpty()) {
      return error;
    }
    try (Stream<String> lines = Files.lines(output())) {
      return lines.filter(line -> !line.isBlank()).reduce((a, b) -> b).orElse("it said nothing");
    } catch (IOException | UncheckedIOException e) {
      return "its output can't be read: " + e.getMessage();
    }
  }

  private Path output() {
    return directory.ofProcess(member).resolve("engram.log");
  }

  private String subcommand() {
    return member.sharesProcess() ? "host" : member.holdsData() ? "node" : member.role();
  }

  /**
   * Waits until a process has ended, and kills it after the limit. Returns whether it ended in
   * time.
   */
  static boolean awaitExit(ProcessHandle process, Duration limit) {
    if (Poll.until(limit, () -> !process.isAlive())) {
      return true;
    }
    process.destroyForcibly();
    if (!Poll.until(KILL_LIMIT, () -> !process.isAlive())) {
      throw new AdminException(
          Reason.OPERATION_FAILED,
          "process " + process.pid() + " can't be ended, not even by a kill");
    }
    return false;
  }
}
