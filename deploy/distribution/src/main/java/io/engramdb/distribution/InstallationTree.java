package io.engramdb.distribution;

import io.engramdb.control.cli.ControlMain;
import io.engramdb.node.cli.EngramMain;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine;

/** Assembles the relocatable directory that every package format contains. */
final class InstallationTree {
  /** Where the Debian package and the image put the tree. */
  static final String PREFIX = "opt/engram";

  static final String LAUNCHER = "bin/engram";
  static final String COMPLETION = "completion/engram.bash";

  /** The parts of the checkout's {@code deploy} directory that users need. */
  private static final String DEPLOY_FILES = "{engram*,compose*,helm,launcher,monitoring}";

  private final Path root;
  private final Release release;

  InstallationTree(Path root, Release release) {
    this.root = root;
    this.release = release;
  }

  void assemble() throws IOException {
    Path checkout = release.checkout();
    for (String name : List.of("LICENSE", "docs")) {
      FileTrees.copy(checkout.resolve(name), root.resolve(name));
    }
    for (Path file : ManualFiles.in(checkout)) {
      FileTrees.copy(file, root.resolve(checkout.relativize(file)));
    }
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(checkout.resolve("deploy"), DEPLOY_FILES)) {
      for (Path file : files) {
        FileTrees.copy(file, root.resolve(checkout.relativize(file)));
      }
    }
    Files.move(
        root.resolve("deploy/launcher/packaged"), FileTrees.withParents(root.resolve(LAUNCHER)));
    Files.writeString(FileTrees.withParents(root.resolve(COMPLETION)), completionScript());

    Path module = checkout.resolve("deploy/distribution");
    JavaRuntime.copyTo(root.resolve("runtime"), module.resolve("target"));
    for (String name : List.of("THIRD-PARTY.md", "ICU-LICENSE")) {
      FileTrees.copy(module.resolve(name), root.resolve("licenses").resolve(name));
    }
    new Libraries(root.resolve("app"), root.resolve("licenses"), release).copyAll();
  }

  private static String completionScript() {
    CommandLine engram = EngramMain.commandLine();
    // The node's command line has only help entries for the control plane's commands.
    new CommandLine(ControlMain.class)
        .getSubcommands()
        .forEach(
            (name, command) -> {
              engram.getCommandSpec().removeSubcommand(name);
              engram.addSubcommand(name, command);
            });
    return AutoComplete.bash("engram", engram);
  }
}
