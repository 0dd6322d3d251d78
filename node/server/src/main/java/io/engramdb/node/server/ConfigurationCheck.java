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
 * Finds the errors in a configuration and in the files that it names. It opens no port and changes
 * nothing in the member's directory, so the member may be running.
 */
@NullMarked
final class ConfigurationCheck {
  static final String FLAG = "--check-config";

  private interface Step {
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
    try {
      run(ServerArguments.load(settings, System.getenv()), role);
      System.out.println("The configuration is valid.");
      return 0;
    } catch (ConfigException invalid) {
      System.err.println(invalid.getMessage());
      return ProcessEnd.NOT_STARTED;
    }
  }

  /** Fails with one line for each error. */
  static void run(Configuration configuration, MemberSetting.Role role) throws ConfigException {
    ConfigurationCheck check = new ConfigurationCheck(configuration);
    check.attempt(() -> memberCertificates(requireRole(configuration, role).log()));
    if (role != MemberSetting.Role.LOG_VOTER) {
      check.attempt(() -> DataMember.checkUpstream(configuration));
      check.attempt(() -> new NodeRuntime(1).newBudget(configuration));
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
    try {
      step.run();
    } catch (ConfigException | IOException | IllegalArgumentException e) {
      Failures.reason(e).lines().forEach(line -> errors.add(new ConfigException(line)));
    }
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

  private void backups() throws ConfigException {
    String store = configuration.text("snapshot-store");
    String window = configuration.text("snapshot-window");
    if (!store.isEmpty()) {
      StoreDay.parsed("snapshot-store", () -> StoreUrl.parse(store));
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

  /** Only an assembled shard knows all commands. This one gets none of the member's files. */
  private CommandTable commands() throws ConfigException, IOException {
    Path scratch = Files.createTempDirectory("engram-check");
    List<String> flags =
        List.of(
            "--dir",
            scratch.toString(),
            "--cluster-enabled",
            configuration.text("cluster-enabled"));
    DataMember member = new DataMember(ServerArguments.load(flags, Map.of()));
    try {
      return member.assembleShard().durable().shard().commandTable();
    } finally {
      member.close();
      ScratchDirectories.delete(scratch);
    }
  }
}
