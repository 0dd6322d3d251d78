package io.engramdb.node.config;

import io.engramdb.snapshot.objects.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The state of the members of a shared process, which it writes beside its {@link HostFile}. Each
 * line has the process ID, a state, the member's file and an error, quoted as in redis.conf.
 */
public record HostStatus(long pid, List<Member> members) {

  /** What a process of its own would be. */
  public enum State {
    /** Starting, serving or stopping. */
    RUNNING,
    STOPPED,
    FAILED
  }

  /** A member, identified by its configuration file. The error is empty unless it has failed. */
  public record Member(String file, State state, String error) {}

  /**
   * Returns what a live process reports about a member, or nothing if it does not host the member.
   * A member that the process is about to start counts as running.
   */
  public static Optional<Member> find(Path hostFile, long pid, Path memberFile) throws IOException {
    Path member = HostFile.normalize(memberFile);
    // Checked first, because the host deletes the request after it has updated the status.
    boolean requested = HostFile.isStartRequested(member);
    Optional<Member> reported = read(hostFile, pid, member.toString());
    try {
      return (requested || reported.isEmpty()) && HostFile.read(hostFile).members().contains(member)
          ? Optional.of(new Member(member.toString(), State.RUNNING, ""))
          : reported;
    } catch (ConfigException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static Optional<Member> read(Path hostFile, long pid, String member) throws IOException {
    Path file = file(hostFile);
    for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
      List<String> words = Objects.requireNonNullElse(ConfigWords.split(line), List.of());
      if (words.size() == 4
          && words.get(0).equals(Long.toString(pid))
          && words.get(2).equals(member)) {
        return Optional.of(new Member(member, State.valueOf(words.get(1)), words.get(3)));
      }
    }
    return Optional.empty();
  }

  /** Replaces the status file atomically. */
  public void write(Path hostFile) throws IOException {
    String text = members.stream().map(this::line).collect(Collectors.joining());
    AtomicFiles.replaceWithoutSync(file(hostFile), text.getBytes(StandardCharsets.UTF_8));
  }

  private String line(Member member) {
    return "%s %s %s %s\n"
        .formatted(
            pid,
            member.state(),
            ConfigWords.quote(member.file()),
            ConfigWords.quote(member.error()));
  }

  private static Path file(Path hostFile) {
    return Path.of(hostFile + ".status");
  }
}
