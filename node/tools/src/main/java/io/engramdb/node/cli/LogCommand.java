package io.engramdb.node.cli;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.restore.OfflineLog;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code engram log}: checks, lists and repairs the transaction log of a stopped member. */
@Command(
    name = "log",
    description = "Check, list or repair the transaction log of a stopped member.",
    mixinStandardHelpOptions = true)
@NullMarked
final class LogCommand {
  private static final String DIRECTORY = "the member's data directory, such as .engram/node-a";
  private static final String LIMIT = "list at most this many lost writes (default: 1000)";
  private static final int MAX_LAST = 100_000;

  @Spec @Nullable CommandSpec spec;

  @Command(
      name = "check",
      description = "Say whether the log is intact, and what a repair would lose.",
      mixinStandardHelpOptions = true,
      exitCodeListHeading = "%nExit codes:%n",
      exitCodeList = {
        "0:nothing acknowledged is missing",
        "1:the log is damaged or cannot be read"
      })
  int check(
      @Parameters(paramLabel = "DIR", description = DIRECTORY) Path directory,
      @Option(names = "--limit", paramLabel = "N", defaultValue = "1000", description = LIMIT)
          int limit,
      @Mixin DataKeyOption key,
      @Mixin OutputOptions output)
      throws CliException {
    try (OfflineLog log = new OfflineLog(directory, key.keys())) {
      LogFindings findings = LogFindings.of(log, limit);
      output.result(findings, findings.text() + findings.advice());
      return findings.log().lacksEntries() ? ExitCode.FAILED : ExitCode.OK;
    } catch (IOException e) {
      throw new CliException("cannot check the log: " + e.getMessage(), e);
    }
  }

  @Command(
      name = "dump",
      description = "List the entries: term and index, kind, epoch, sequence number and size.",
      mixinStandardHelpOptions = true,
      exitCodeListHeading = "%nExit codes:%n",
      exitCodeList = {"0:the log was read to its end", "1:a part of the log cannot be read"})
  int dump(
      @Parameters(paramLabel = "DIR", description = DIRECTORY) Path directory,
      @Option(names = "--last", paramLabel = "N", description = "list only the last N entries")
          @Nullable Integer last,
      @Mixin DataKeyOption key)
      throws CliException {
    // The entries are not decrypted, but the option of the other subcommands is accepted.
    key.keys();
    CommandLine command = requireNonNull(requireNonNull(spec).subcommands().get("dump"));
    if (last != null && (last < 1 || last > MAX_LAST)) {
      throw new ParameterException(command, "--last must be between 1 and " + MAX_LAST);
    }
    PrintWriter out = command.getOut();
    Deque<String> kept = new ArrayDeque<>();
    List<String> problems;
    try {
      problems =
          OfflineLog.dump(
              directory, last == null ? out::println : line -> keepLast(kept, line, last));
    } catch (IOException e) {
      problems = List.of(String.valueOf(e.getMessage()));
    }
    kept.forEach(out::println);
    out.flush();
    if (!problems.isEmpty()) {
      throw new CliException("cannot read the whole log: " + String.join("; ", problems));
    }
    return ExitCode.OK;
  }

  private static void keepLast(Deque<String> lines, String line, int count) {
    lines.addLast(line);
    if (lines.size() > count) {
      lines.removeFirst();
    }
  }

  @Command(
      name = "repair",
      description = "Give up the entries from the damage on, so that the member starts again.",
      mixinStandardHelpOptions = true)
  int repair(
      @Parameters(paramLabel = "DIR", description = DIRECTORY) Path directory,
      @Option(names = "--limit", paramLabel = "N", defaultValue = "1000", description = LIMIT)
          int limit,
      @Option(
              names = {"-y", "--yes"},
              description = "accept the loss without being asked")
          boolean confirmed,
      @Option(
              names = "--without-peers",
              description =
                  "let a member vote again although it has not recovered from the other voters")
          boolean withoutPeers,
      @Mixin DataKeyOption key,
      @Mixin OutputOptions output)
      throws CliException {
    try (OfflineLog log = new OfflineLog(directory, key.keys())) {
      LogFindings findings = LogFindings.of(log, limit);
      output.progress(findings.text());
      if (!findings.log().lacksEntries()) {
        output.result(findings, "Nothing to repair.");
        return ExitCode.OK;
      }
      if (!findings.log().otherVoters().isEmpty() && !withoutPeers) {
        throw new CliException(
            "nothing was changed: start this member, and it recovers from the other voters. Only if"
                + " no majority of the voters is intact, accept a possible loss with"
                + " --without-peers");
      }
      if (!confirmed && !confirm(output)) {
        throw new CliException("nothing was changed: answer yes, or pass --yes");
      }
      output.result(
          findings, "Repaired. Files that were cut or removed are kept in " + log.repair());
      return ExitCode.OK;
    } catch (IOException e) {
      throw new CliException("cannot repair the log: " + e.getMessage(), e);
    }
  }

  private static boolean confirm(OutputOptions output) throws IOException {
    output.progress("These entries may hold acknowledged writes. Give them up? [yes/no]");
    String answer =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    return answer != null && answer.strip().matches("(?i)y|yes");
  }
}
