package io.engramdb.node.cli;

import io.engramdb.node.importer.Import;
import io.engramdb.node.importer.ImportFailedException;
import io.engramdb.node.importer.ImportOptions;
import io.engramdb.node.importer.ImportOptions.Method;
import io.engramdb.node.importer.ImportOptions.TargetKeys;
import io.engramdb.node.importer.ImportOptions.Until;
import io.engramdb.node.importer.ImportProgress;
import io.engramdb.node.importer.ImportResult;
import io.engramdb.node.importer.Verification;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterFile;
import io.engramdb.node.orchestration.local.ClusterMember;
import io.engramdb.node.orchestration.local.LocalRegions;
import io.engramdb.node.replication.ServerAddress;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code engram import}. */
@Command(
    name = ImportCommand.NAME,
    description = {
      "Fill a cluster from a Redis, Valkey or MemoryDB that goes on serving: the keys of all its"
          + " shards, then every write, until you end it, with Ctrl-C, or it has cut over.",
      "The target must be empty, and is written to by nobody else meanwhile."
    },
    mixinStandardHelpOptions = true)
final class ImportCommand implements Callable<Integer> {
  static final String NAME = "import";

  /** How long the work that is under way may take when the command is told to end. */
  private static final long END_SECONDS = 15;

  @Spec CommandSpec spec;
  @Mixin DirectoryOption directory;
  @Mixin OutputOptions output;

  @Parameters(
      index = "0",
      paramLabel = "SOURCE",
      description = {
        "redis://[user:password@]host[:port][/database], rediss:// with TLS; a user's password may"
            + " come as ENGRAM_SOURCE_PASSWORD.",
        "With a database only that one is imported; in a cluster it becomes database 0"
      })
  String source = "";

  @Option(
      names = "--to",
      paramLabel = "HOST:PORT",
      split = ",",
      description = "members of the target, of which one must answer (default: those in --dir)")
  List<String> to = new ArrayList<>();

  @Option(names = "--to-user", paramLabel = "NAME", description = "user of the target")
  @Nullable String toUser;

  @Option(
      names = "--to-password",
      paramLabel = "PW",
      description = "password of the target (or as ENGRAM_PASSWORD)",
      defaultValue = "${env:ENGRAM_PASSWORD}",
      showDefaultValue = picocli.CommandLine.Help.Visibility.NEVER)
  @Nullable String toPassword;

  @Option(names = "--to-tls", description = "TLS to the target")
  boolean toTls;

  @Option(
      names = "--to-ca",
      paramLabel = "FILE",
      description = "authority that the target's certificate is from; implies --to-tls")
  @Nullable Path toAuthority;

  @Option(
      names = "--source-ca",
      paramLabel = "FILE",
      description = "authority that the source's certificate is from")
  @Nullable Path sourceAuthority;

  @Option(names = "--once", description = "end when all keys are there, without later writes")
  boolean once;

  @Option(
      names = "--until-caught-up",
      description = "end when everything is there that the source has; pause its writers first")
  boolean untilCaughtUp;

  @Option(
      names = "--cut-over",
      description = {
        "when nearly everything is there: pause the writers of the source (CLIENT PAUSE) or ask you"
            + " to stop them, take the rest, and end, so that clients can be led to the target"
      })
  boolean cutOver;

  @Option(
      names = "--pause-seconds",
      paramLabel = "N",
      description = "how long --cut-over pauses the writers of the source (default: 60)")
  int pauseSeconds = 60;

  @Option(
      names = "--reconnect-seconds",
      paramLabel = "N",
      description = "how long to try when the source or the target is lost (default: 60)")
  int reconnectSeconds = 60;

  @Option(
      names = "--into-existing",
      description = "into a target that has keys; those with equal names are replaced")
  boolean intoExisting;

  @Option(names = "--skip-modules", description = "leave out keys that only a module understands")
  boolean skipModules;

  @Option(
      names = "--resume",
      description = "continue an earlier import; deletes the target's keys that the source lacks")
  boolean resume;

  @Option(
      names = "--verify",
      description = "only compare both sides; exits with 1 if they differ, and 2 if it can't tell")
  boolean verify;

  @Option(
      names = "--method",
      paramLabel = "auto|psync|scan",
      description = "how to read the source (default: psync, or scan if the source refuses that)")
  String method = "auto";

  @Option(names = "--single-shard", description = "import only the named node of a cluster")
  boolean singleShard;

  @Option(
      names = "--max-keys-per-second",
      paramLabel = "N",
      description = "limit for the reads of a scan or of --verify (default: none)")
  int maxKeysPerSecond;

  @Option(
      names = "--quiet-seconds",
      paramLabel = "N",
      description = "how long writers that are not paused must be idle at the end (default: 5)")
  int quietSeconds = 5;

  @Override
  public Integer call() throws CliException {
    ImportOptions options = options();
    ImportProgress progress = new ImportProgress(output::progress);
    return verify
        ? verify(options, progress)
        : run(new Import(options, progress, new StopWritersPrompt(output, quietSeconds)));
  }

  private ImportOptions options() throws CliException {
    ServerAddress.WithDatabase from = source();
    Until until = until();
    if (resume && (intoExisting || singleShard || verify)) {
      throw wrong("--resume excludes --into-existing, --single-shard and --verify");
    }
    if (!method.matches("auto|psync|scan")) {
      throw wrong("--method is auto, psync or scan");
    }
    if (quietSeconds < 1 || maxKeysPerSecond < 0) {
      throw wrong("--quiet-seconds and --max-keys-per-second are positive numbers");
    }
    TargetKeys existing = intoExisting ? TargetKeys.KEEP : TargetKeys.REFUSE;
    return new ImportOptions(
        from.address(),
        from.database(),
        singleShard,
        seeds(),
        resume ? TargetKeys.RESUME : existing,
        Method.valueOf(method.toUpperCase(Locale.ROOT)),
        until,
        skipModules,
        Duration.ofSeconds(pauseSeconds),
        Duration.ofSeconds(quietSeconds),
        Duration.ofSeconds(reconnectSeconds),
        maxKeysPerSecond);
  }

  private int verify(ImportOptions options, ImportProgress progress) {
    try {
      Verification result = Verification.run(options, progress);
      output.result(result, ImportText.of(result));
      return result.differences() == 0 ? ExitCode.OK : ExitCode.FAILED;
    } catch (ImportFailedException e) {
      printError(e.getMessage());
      return ExitCode.UNVERIFIED;
    }
  }

  private void printError(@Nullable String message) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("engram: " + message);
    err.flush();
  }

  private int run(Import work) {
    CountDownLatch done = new CountDownLatch(1);
    int[] code = {ExitCode.FAILED};
    Thread atEnd = new Thread(() -> told(work, done, code), "import-is-told-to-end");
    Runtime.getRuntime().addShutdownHook(atEnd);
    try {
      ImportResult result = work.run();
      output.result(result, ImportText.of(result));
      code[0] = ExitCode.OK;
      return ExitCode.OK;
    } catch (ImportFailedException e) {
      printError(e.getMessage());
      return ExitCode.FAILED;
    } finally {
      done.countDown();
      try {
        Runtime.getRuntime().removeShutdownHook(atEnd);
      } catch (IllegalStateException e) {
        // The process is ending: the hook waits for this very work and ends it.
      }
    }
  }

  /** Ctrl-C or SIGTERM: what was received is brought to its end, and said. */
  private void told(Import work, CountDownLatch done, int[] code) {
    work.stop();
    try {
      if (!done.await(END_SECONDS, TimeUnit.SECONDS)) {
        work.unpause();
        printError("ended in the middle; the target is incomplete");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().halt(code[0]);
  }

  private Until until() {
    if (Stream.of(once, untilCaughtUp, cutOver, verify).filter(given -> given).count() > 1) {
      throw wrong("--once, --until-caught-up, --cut-over and --verify exclude each other");
    }
    if (pauseSeconds < 1 || reconnectSeconds < 0) {
      throw wrong("--pause-seconds and --reconnect-seconds are positive numbers");
    }
    if (once) {
      return Until.SNAPSHOT;
    }
    if (untilCaughtUp) {
      return Until.CAUGHT_UP;
    }
    return cutOver ? Until.CUT_OVER : Until.TOLD;
  }

  private ServerAddress.WithDatabase source() {
    try {
      ServerAddress.WithDatabase parsed = ServerAddress.parse(source, sourceAuthority);
      String password = System.getenv("ENGRAM_SOURCE_PASSWORD");
      ServerAddress address = parsed.address();
      if (password == null || address.password() != null) {
        return parsed;
      }
      return new ServerAddress.WithDatabase(
          new ServerAddress(
              address.host(),
              address.port(),
              address.tls(),
              address.authority(),
              address.user(),
              password),
          parsed.database());
    } catch (IllegalArgumentException e) {
      throw wrong(String.valueOf(e.getMessage()));
    }
  }

  private List<ServerAddress> seeds() throws CliException {
    if (to.isEmpty()) {
      return membersOfDirectory();
    }
    ServerAddress pattern =
        new ServerAddress("", 0, toTls || toAuthority != null, toAuthority, toUser, toPassword);
    try {
      return to.stream().map(pattern::at).toList();
    } catch (IllegalArgumentException e) {
      throw wrong("--to: " + e.getMessage());
    }
  }

  private List<ServerAddress> membersOfDirectory() throws CliException {
    ClusterDirectory files = directory.open();
    if (!files.holdsCluster()) {
      new LocalRegions(files.root()).requireAbsent();
      throw new CliException("there is no cluster in " + files.root() + "; say --to HOST:PORT");
    }
    ClusterFile cluster = files.read();
    return cluster.members().stream()
        .filter(ClusterMember::holdsData)
        .map(member -> files.address(member, cluster.settings()))
        .toList();
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
