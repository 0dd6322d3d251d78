package io.engramdb.node.config;

import io.engramdb.node.base.TextLines;
import io.engramdb.snapshot.objects.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The file that lists the members of a shared process, in the grammar of redis.conf.
 *
 * @param shards the most members that the process runs; each gets an equal share of the heap
 * @param members their configuration files
 */
public record HostFile(int shards, List<Path> members) {

  /** The largest value of {@link #shards}. */
  public static final int MAX_SHARDS = 1024;

  public HostFile {
    members = members.stream().map(HostFile::normalize).toList();
  }

  static Path normalize(Path member) {
    return member.toAbsolutePath().normalize();
  }

  /** Reads and checks the file. Paths in it are relative to its directory. */
  public static HostFile read(Path file) throws ConfigException {
    List<Integer> shards = new ArrayList<>();
    Set<Path> members = new LinkedHashSet<>();
    ConfigErrors errors = new ConfigErrors();
    ConfigFile.read(
        file,
        line -> {
          switch (line.name()) {
            case "shards" -> shards.add(parseShards(line));
            case "member" -> addMember(line, members);
            default -> throw error(line, "a host file has only 'shards' and 'member' lines");
          }
        },
        errors);
    errors.throwIfAny();
    if (shards.size() != 1) {
      throw new ConfigException(file + ": exactly one 'shards' line is required");
    }
    if (members.size() > shards.getFirst()) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "%s: %d members are listed, but 'shards' is %d",
              file,
              members.size(),
              shards.getFirst()));
    }
    return new HostFile(shards.getFirst(), List.copyOf(members));
  }

  private static int parseShards(ConfigFile.Directive line) throws ConfigException {
    String text = line.value(false);
    int shards = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
    if (shards < 1 || shards > MAX_SHARDS) {
      throw error(line, "must be a number from 1 to " + MAX_SHARDS);
    }
    return shards;
  }

  private static void addMember(ConfigFile.Directive line, Set<Path> members)
      throws ConfigException {
    try {
      if (!members.add(normalize(line.file().resolveSibling(line.value(false))))) {
        throw error(line, "this file is listed twice");
      }
    } catch (InvalidPathException e) {
      throw error(line, e.getReason());
    }
  }

  private static ConfigException error(ConfigFile.Directive line, String reason) {
    return new ConfigException(line.place() + ": " + line.name() + ": " + reason);
  }

  /** Replaces the file atomically. */
  public void write(Path file) throws IOException {
    StringBuilder text = new StringBuilder("shards " + shards + "\n");
    members.forEach(
        member -> text.append("member ").append(ConfigWords.quote(member.toString())).append('\n'));
    AtomicFiles.replace(
        file, text.toString().getBytes(StandardCharsets.UTF_8), AtomicFiles.Access.DEFAULT);
  }

  /**
   * Asks the host to start a member unless it runs. The flags apply to that start only, so that
   * {@code --log-create yes} can never recreate a lost log.
   */
  public static void requestStart(Path memberFile, List<String> flags) throws IOException {
    String text = flags.stream().map(ConfigWords::quote).collect(Collectors.joining(" ", "", "\n"));
    AtomicFiles.replaceWithoutSync(startRequest(memberFile), text.getBytes(StandardCharsets.UTF_8));
  }

  public static boolean isStartRequested(Path memberFile) {
    return Files.exists(startRequest(memberFile));
  }

  /** Deletes a member's start request and returns its flags; none if there is no request. */
  public static List<String> takeStartRequest(Path memberFile) throws IOException {
    if (!isStartRequested(memberFile)) {
      return List.of();
    }
    Path request = startRequest(memberFile);
    String text = TextLines.decode(String.join(" ", TextLines.read(request)));
    Files.delete(request);
    List<String> flags = text == null ? null : ConfigWords.split(text);
    if (flags == null) {
      throw new IOException(request + ": unbalanced quotes, or not UTF-8 text");
    }
    return flags;
  }

  private static Path startRequest(Path memberFile) {
    return Path.of(memberFile + ".start");
  }
}
