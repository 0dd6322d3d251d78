package io.engramdb.node.orchestration.hosts;

import static io.engramdb.node.orchestration.setup.SettingRules.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.Installation;
import io.engramdb.node.base.TextLines;
import io.engramdb.node.config.BundleFiles;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Installs the running release and a bundle as a systemd service. Repeatable; never changes data.
 */
public final class Installer {
  private static final String NAME = "engram";
  private static final Path PROGRAM = Path.of("/opt/engram");
  private static final Path COMMAND = Path.of("/usr/local/bin/engram");
  private static final Path SETTINGS = Path.of("/etc/engram");
  private static final Path ENVIRONMENT = SETTINGS.resolve("engram.env");
  private static final BundleFiles INSTALLED = new BundleFiles(SETTINGS.resolve("bundle"));
  private static final Path DATA = Path.of("/var/lib/engram");
  private static final Path UNIT = Path.of("/etc/systemd/system/engram.service");
  private static final Path NEEDRESTART = Path.of("/etc/needrestart/conf.d/engram.conf");
  private static final Path PACKAGED_UNIT = Path.of("/lib/systemd/system/engram.service");
  private static final String LAUNCHER = "bin/engram";

  private final Path release;
  private final BundleFiles bundle;
  private final Progress progress;

  public Installer(Path bundle, Progress progress) {
    release = Installation.home().orElse(Path.of(""));
    this.bundle = new BundleFiles(bundle);
    this.progress = progress;
  }

  /** Restarts the service and returns the state of each member; see {@link Readiness}. */
  public Map<String, String> run(WaitLimit wait) {
    try {
      checkMachine();
      InstallCheck.run(bundle, INSTALLED, DATA);
      if (Files.notExists(SETTINGS)) {
        SystemCommand.run("install", "-d", SETTINGS);
      }
      try (DirectoryLock _ = DirectoryLock.forCommand(SETTINGS)) {
        install();
      }
      return Readiness.await(INSTALLED.load(DATA), Installer::isActive, wait, progress);
    } catch (ConfigException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "cannot install", e);
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "cannot install: " + e);
    }
  }

  private void checkMachine() throws IOException {
    require(
        Files.exists(release.resolve(LAUNCHER)),
        "run install from the tarball or the Debian package; ./engram package builds them");
    require(
        Files.isDirectory(Path.of("/run/systemd/system"))
            && SystemCommand.run("id", "-u").equals("0"),
        "install needs root and systemd; without them run: engram host "
            + bundle.directory()
            + " --dir DATA");
    require(
        isInPlace() || Files.notExists(PACKAGED_UNIT),
        "the Debian package is installed; upgrade it, and run /usr/bin/engram install");
    require(
        Files.notExists(PROGRAM) || Files.exists(PROGRAM.resolve(LAUNCHER)),
        PROGRAM + " is not an installed release; move it away");
    require(
        Files.exists(INSTALLED.directory()) || !isActive(),
        "the service runs a member that was set up by hand");
  }

  private boolean isInPlace() throws IOException {
    return Files.exists(PROGRAM) && Files.isSameFile(release, PROGRAM);
  }

  private void install() throws IOException {
    if (SystemCommand.attempt("id", NAME).exitCode() != 0) {
      SystemCommand.run(
          "useradd", "--system", "--user-group", "--home-dir", DATA, "--shell", "/bin/false", NAME);
    }
    List<StagedDirectory> staged = new ArrayList<>();
    if (!isInPlace()) {
      progress.message("Copying the program to " + PROGRAM);
      staged.add(StagedDirectory.copy(release, PROGRAM, "root", "u=rwX,go=rX"));
    }
    staged.add(
        StagedDirectory.copy(bundle.directory(), INSTALLED.directory(), NAME, "u=rwX,g=rX,o="));
    if (Files.notExists(PACKAGED_UNIT)) {
      SystemCommand.run("install", "-D", "-m644", release.resolve("deploy/engram.service"), UNIT);
      SystemCommand.run(
          "install", "-D", "-m644", release.resolve("deploy/engram.needrestart.conf"), NEEDRESTART);
      SystemCommand.run("ln", "-sf", PROGRAM.resolve(LAUNCHER), COMMAND);
    }
    SystemCommand.run("sync", "-f", SETTINGS);
    progress.message("Restarting the service " + NAME);
    SystemCommand.run("systemctl", "daemon-reload");
    SystemCommand.run("systemctl", "stop", NAME);
    for (StagedDirectory directory : staged) {
      directory.publish();
    }
    writeEnvironment();
    SystemCommand.run("systemctl", "enable", "--now", NAME);
  }

  /** Keeps the user's own variables, such as credentials for the snapshot store. */
  private void writeEnvironment() throws IOException {
    byte[] saved = Files.exists(ENVIRONMENT) ? Files.readAllBytes(ENVIRONMENT) : new byte[0];
    List<String> lines =
        new ArrayList<>(new String(TextLines.withoutMarks(saved), UTF_8).lines().toList());
    lines.removeIf(line -> line.matches("\\s*ENGRAM_(HEAP|ARGUMENTS)=.*"));
    lines.add(BundleConfig.HEAP_VARIABLE + InstallCheck.heap(INSTALLED));
    lines.add("ENGRAM_ARGUMENTS=\"host " + INSTALLED.directory() + " --dir " + DATA + "\"");
    ClusterDirectory.writePrivate(ENVIRONMENT, String.join("\n", lines) + "\n");
  }

  private static boolean isActive() {
    try {
      return SystemCommand.attempt("systemctl", "is-active", NAME).exitCode() == 0;
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "cannot run systemctl", e);
    }
  }
}
