package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.consumer.ChangeClient;
import io.engramdb.node.consumer.Cursors;
import io.engramdb.node.consumer.NodeConnections;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterFile;
import io.engramdb.node.orchestration.local.ClusterMember;
import io.engramdb.node.replication.ServerAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code engram changes}. */
@Command(
    name = "changes",
    description = "Print every committed write as a line of JSON.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:done, stopped by a signal, or the reader of the output has exited",
      "1:failed",
      "4:the cursor is damaged",
      "5:the cursor belongs to another cluster",
      "6:the changes after the cursor or the time are no longer kept"
    })
@NullMarked
final class ChangesCommand implements Callable<Integer> {
  private static final int PAGE_EVENTS = 1000;
  private static final int BLOCK_MS = 1000;
  private static final int DEFAULT_VALUE_BYTES = 16 << 20;
  private static final Map<String, Integer> CURSOR_ERRORS =
      Map.of(
          "CURSORINVALID", ExitCode.CURSOR_INVALID,
          "CURSORFOREIGN", ExitCode.CURSOR_FOREIGN,
          "CURSOREXPIRED", ExitCode.CURSOR_EXPIRED);

  @Spec @Nullable CommandSpec spec;
  @Mixin DirectoryOption directory = new DirectoryOption();
  @Mixin ClusterOption cluster = new ClusterOption();

  @Option(
      names = "--from",
      paramLabel = "now|snapshot|TIME",
      description =
          "where to start without a cursor: now (default), with all keys as they are now, or at a"
              + " time such as 2026-11-22T03:00:00Z")
  String from = "now";

  @Option(
      names = "--match",
      paramLabel = "GLOB",
      description = "only keys that match; a cursor keeps its pattern")
  @Nullable String match;

  @Option(
      names = "--copy",
      description =
          "postpone all expiry times by 100 years, so that only events remove keys from a copy;"
              + " a cursor keeps this option")
  boolean copy;

  @Option(
      names = "--values",
      description = "add the current value of each key, which may be newer than the event")
  boolean values;

  @Option(
      names = "--values-max-bytes",
      paramLabel = "N",
      description = "with --values, omit values that take more memory (default: 16 MiB)")
  @Nullable Integer valuesMaxBytes;

  @Option(
      names = "--cursor-file",
      paramLabel = "FILE",
      description = "resume from this file if it exists, and keep it up to date")
  @Nullable Path cursorPath;

  @Option(names = "--until-end", description = "exit when no committed write is left")
  boolean untilEnd;

  @Option(
      names = "--count",
      paramLabel = "N",
      description =
          "exit after N events; with --cursor-file, after the batch that has the last one")
  long count = Long.MAX_VALUE;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description = "fail if the cluster does not answer for this long (default: keep waiting)")
  @Nullable Long waitSeconds;

  @Override
  public Integer call() throws CliException {
    List<String> start = new ArrayList<>(start());
    if (copy) {
      start.add("COPY");
    }
    byte[] pattern = pattern();
    if (count < 1) {
      throw usage("--count must be at least 1");
    }
    if (valuesMaxBytes != null && (!values || valuesMaxBytes < 1)) {
      throw usage("--values-max-bytes needs --values, and must be at least 1");
    }
    Duration outageLimit = waitSeconds == null ? null : cluster.timeout(waitSeconds);
    CursorFile file = new CursorFile(cursorPath);
    try (NodeConnections nodes = connections();
        SignalExit signals = new SignalExit()) {
      ChangeClient client = new ChangeClient(nodes, outageLimit, this::note);
      String cursor = file.read();
      if (cursor == null) {
        cursor = client.start(start, pattern);
        file.write(cursor);
      } else {
        requireSameOptions(cursor, pattern);
      }
      follow(client, cursor, file, signals);
      return ExitCode.OK;
    } catch (LineOutput.ClosedException closed) {
      return ExitCode.OK;
    } catch (CursorFile.DamagedException damaged) {
      return refused(ExitCode.CURSOR_INVALID, String.valueOf(damaged.getMessage()), file);
    } catch (IOException e) {
      String message = String.valueOf(e.getMessage());
      Integer code = CURSOR_ERRORS.get(message.split(" ", 2)[0]);
      if (code == null) {
        throw new CliException(message, e);
      }
      return refused(code, message, file);
    }
  }

  private int refused(int code, String message, CursorFile file) {
    note(message);
    if (file.exists()) {
      note("to start again with all keys, delete " + cursorPath + " and add --from snapshot");
    }
    return code;
  }

  private void follow(ChangeClient client, String first, CursorFile file, SignalExit signals)
      throws IOException {
    LineOutput out = LineOutput.standard();
    String cursor = first;
    long left = count;
    while (left > 0) {
      ChangeClient.Page page =
          client.read(cursor, Math.min(left, PAGE_EVENTS), untilEnd ? 0 : BLOCK_MS);
      List<Map<String, Object>> events =
          page.events().stream().limit(cursorPath == null ? left : Long.MAX_VALUE).toList();
      int maxBytes = Objects.requireNonNullElse(valuesMaxBytes, DEFAULT_VALUE_BYTES);
      EventValues groups = values ? new EventValues(client, events, maxBytes) : null;
      // Nearly always the only group. A signal need not wait for it, should the cluster be down.
      List<Map<String, Object>> firstGroup = groups == null ? events : groups.nextGroup();
      signals.completeFirst(
          () -> {
            List<Map<String, Object>> group = firstGroup;
            while (!group.isEmpty()) {
              for (Map<String, Object> event : group) {
                out.json(event);
              }
              out.flush();
              group = groups == null ? List.of() : groups.nextGroup();
            }
            file.write(page.cursor());
          });
      cursor = page.cursor();
      left -= events.size();
      if (untilEnd && Cursors.isLast(page)) {
        return;
      }
    }
  }

  /** These options are part of the cursor, so other ones would be ignored. */
  private void requireSameOptions(String cursor, byte @Nullable [] pattern) {
    if (copy && !Cursors.mayBeForCopy(cursor)) {
      throw usage(cursorPath + " was started without --copy; use a new file");
    }
    if (pattern != null && !Cursors.mayHavePattern(cursor, pattern)) {
      throw usage(cursorPath + " was started with another --match; repeat it, or use a new file");
    }
  }

  private List<String> start() {
    String word = from.toUpperCase(Locale.ROOT);
    try {
      return word.equals("NOW") || word.equals("SNAPSHOT")
          ? List.of(word)
          : List.of("AT", Long.toString(RestoreTime.parseMs(from)));
    } catch (IllegalArgumentException e) {
      throw usage("--from takes now, snapshot or a time: " + e.getMessage());
    }
  }

  private byte @Nullable [] pattern() {
    try {
      return match == null ? null : BinaryText.argument(match);
    } catch (IllegalArgumentException e) {
      throw usage("--match is not text in this locale");
    }
  }

  private NodeConnections connections() {
    if (!cluster.isRemote()) {
      ClusterDirectory files = directory.open();
      return new NodeConnections(() -> dataNodes(files), null);
    }
    AdminCredentials login = cluster.credentials();
    boolean tls = login.tls() || login.authority() != null || login.certificate() != null;
    List<ServerAddress> seeds = new ArrayList<>();
    for (HostPort seed : cluster.seeds()) {
      String password = login.password() == null && login.user() != null ? "" : login.password();
      seeds.add(new ServerAddress(seed.host(), seed.port(), tls, null, login.user(), password));
    }
    return new NodeConnections(() -> seeds, tls ? login.sslContext() : null);
  }

  private static List<ServerAddress> dataNodes(ClusterDirectory files) {
    ClusterFile file = files.read();
    return file.members().stream()
        .filter(ClusterMember::holdsData)
        .map(member -> files.address(member, file.settings()))
        .toList();
  }

  private void note(String line) {
    PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
    err.println("engram: " + line);
    err.flush();
  }

  private ParameterException usage(String message) {
    return new ParameterException(Objects.requireNonNull(spec).commandLine(), message);
  }
}
