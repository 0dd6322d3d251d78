package io.engramdb.node.server;

import io.engramdb.node.backup.StoreDay;
import io.engramdb.node.base.Failures;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.config.ConfigErrors;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.encryption.DataKeys;
import io.engramdb.node.net.TlsContexts;
import io.engramdb.node.rehearsal.ScratchDirectories;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import io.engramdb.snapshot.retention.SnapshotWindow;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.wire.WireTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the errors in a configuration and in the files that it names. It opens no port and writes
 * none of the member's files, so the member may be running.
 */
@NullMarked
final class ConfigurationCheck {
  static final String FLAG = "--check-config";

  private static final Path MEMORY_FILESYSTEM = Path.of("/dev/shm");

  /** A check that fails with one line for each error. */
  interface Step {
    void run() throws ConfigException, IOException;
  }

  private final Configuration configuration;
  private final ConfigErrors errors = new ConfigErrors();

  private ConfigurationCheck(Configuration configuration) {
    this.configuration = configuration;
  }

  /** Prints the result for a command line with {@link #FLAG}, and returns the exit code. */
  static int report(List<String> words, MemberSetting.Role role) {
    List<String> settings = words.stream().filter(word -> !word.equals(FLAG)).toList();
    return report(
        () -> run(ServerArguments.load(settings, System.getenv()), role, new NodeRuntime(1)));
  }

  static int report(Step check) {
    try {
      check.run();
      System.out.println("The configuration is valid.");
      return 0;
    } catch (ConfigException | IOException invalid) {
      System.err.println(Failures.reason(invalid));
      return ProcessEnd.NOT_STARTED;
    }
  }

  /** Checks the members of a shared process. Each error starts with the member's file. */
  static void runHosted(int shares, Map<Path, List<String>> flagsByFile) throws ConfigException {
    NodeRuntime node = new NodeRuntime(shares);
    ConfigErrors errors = new ConfigErrors();
    flagsByFile.forEach(
        (file, flags) ->
            linesOf(() -> runHosted(node, file, flags))
                .map(line -> line.startsWith(file.toString()) ? line : file + ": " + line)
                .forEach(line -> errors.add(new ConfigException(line))));
    errors.throwIfAny();
  }

  private static void runHosted(NodeRuntime node, Path file, List<String> flags)
      throws ConfigException, IOException {
    Configuration member = ServerArguments.load(node.features(), file, flags, System.getenv());
    LogSettings settings = LogSettings.of(member);
    node.admit(file, settings);
    run(member, settings.self().role(), node);
  }

  /** Fails with one line for each error. */
  static void run(Configuration configuration, MemberSetting.Role role, NodeRuntime node)
      throws ConfigException {
    ConfigurationCheck check = new ConfigurationCheck(configuration);
    check.attempt(() -> memberCertificates(requireRole(configuration, role).log()));
    check.attempt(check::directory);
    check.attempt(check::logFile);
    if (role != MemberSetting.Role.LOG_VOTER) {
      check.attempt(() -> DataMember.checkUpstream(configuration));
      check.attempt(
          () -> ClientPorts.requireDistinct(configuration, configuration.number("endpoint-port")));
      check.attempt(() -> node.newBudget(configuration));
      check.attempt(() -> FlashTier.checkSize(configuration));
      check.attempt(() -> ClusterTrust.secret(configuration));
      check.attempt(check::clientCertificates);
      check.attempt(check::dataKeys);
      check.attempt(check::backups);
      check.attempt(check::commandsAndUsers);
    }
    check.errors.throwIfAny();
  }

  static LogSettings requireRole(Configuration configuration, MemberSetting.Role role)
      throws ConfigException, IOException {
    LogSettings settings = LogSettings.of(configuration);
    if (settings.self().role() != role) {
      throw new ConfigException(otherCommand(settings.self()));
    }
    return settings;
  }

  /** Returns the error for a member that was started with the command of another role. */
  private static String otherCommand(MemberSetting self) {
    return switch (self.role()) {
      case DATA -> self.name() + " is a data node; start it with: engram node";
      case LOG_VOTER -> self.name() + " is a log-only voter; start it with: engram log-voter";
      case SNAPSHOTTER -> self.name() + " is a snapshotter; start it with: engram snapshotter";
    };
  }

  private void attempt(Step step) {
    linesOf(step).forEach(line -> errors.add(new ConfigException(line)));
  }

  private static Stream<String> linesOf(Step step) {
    try {
      step.run();
      return Stream.empty();
    } catch (ConfigException | IOException | IllegalArgumentException e) {
      return Failures.reason(e).lines();
    }
  }

  /** A start creates the directory, with any missing parents. */
  private void directory() throws ConfigException {
    Path existing = Path.of(configuration.text("dir")).toAbsolutePath();
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    if (!isWritableDirectory(existing)) {
      throw new ConfigException("dir: " + existing + " is not a writable directory");
    }
  }

  private void logFile() throws ConfigException {
    String name = configuration.text("logfile");
    if (name.isEmpty()) {
      return;
    }
    Path file = Path.of(name).toAbsolutePath();
    boolean writable =
        Files.exists(file)
            ? Files.isWritable(file) && !Files.isDirectory(file)
            : isWritableDirectory(file.resolveSibling("."));
    if (!writable) {
      throw new ConfigException("logfile: " + file + " cannot be written");
    }
  }

  private static boolean isWritableDirectory(Path path) {
    return Files.isDirectory(path) && Files.isWritable(path);
  }

  private void clientCertificates() throws IOException {
    if (configuration.number("tls-port") != 0 || configuration.flag("tls-optional")) {
      new TlsContexts(ClientTls.settings(configuration)).close();
    }
  }

  private static void memberCertificates(TxLogConfig log) throws IOException {
    TxLogConfig.Tls tls = log.tls();
    if (tls != null) {
      new WireTls(tls, log.selfMember()).close();
    }
  }

  private void dataKeys() throws IOException {
    String file = configuration.text(DataKeys.DIRECTIVE);
    if (!file.isEmpty()) {
      KeyRing.read(Path.of(file), DataKeys.DIRECTIVE);
    }
  }

  private void backups() throws ConfigException, IOException {
    String store = configuration.text("snapshot-store");
    String window = configuration.text("snapshot-window");
    if (!store.isEmpty()) {
      String keyFile =
          StoreDay.parsed("snapshot-store", () -> StoreUrl.parse(store)).option(StoreUrl.KEY_FILE);
      if (keyFile != null) {
        KeyRing.read(Path.of(keyFile), StoreUrl.KEY_FILE);
      }
      if (!window.isEmpty()) {
        StoreDay.parsed("snapshot-window", () -> SnapshotWindow.parse(window));
      }
    }
  }

  private void commandsAndUsers() throws ConfigException, IOException {
    if (Stream.of("user", "aclfile", "rename-command")
        .anyMatch(name -> !configuration.text(name).isEmpty())) {
      ConfiguredUsers.check(configuration, CommandAssembly.renamed(commands(), configuration));
    }
  }

  /** Only an assembled shard knows all commands. This one gets an empty directory. */
  private CommandTable commands() throws ConfigException, IOException {
    Path scratch =
        isWritableDirectory(MEMORY_FILESYSTEM)
            ? Files.createTempDirectory(MEMORY_FILESYSTEM, "engram-check")
            : Files.createTempDirectory("engram-check");
    List<String> flags =
        List.of(
            "--dir=" + scratch,
            "--cluster-enabled=" + configuration.text("cluster-enabled"),
            // The defaults would cause warnings that are not about the checked member.
            "--maxmemory=1mb",
            "--maxclients=1");
    DataMember member = new DataMember(ServerArguments.load(flags, Map.of()));
    try {
      return member.assembleShard().durable().shard().commandTable();
    } finally {
      member.close();
      ScratchDirectories.delete(scratch);
    }
  }
}
