package io.engramdb.node.cli;

import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;

/** Help entries of the commands that the launcher runs with the control plane's class path. */
@NullMarked
abstract class ControlPlaneCommands implements Callable<Integer> {

  @Command(
      name = "serve",
      description = "Run the MemoryDB API and the web console.",
      footer = "Options: engram serve --help")
  static final class Serve extends ControlPlaneCommands {}

  @Command(
      name = "api",
      description = "Call an action of the control plane.",
      footer = "Options: engram api --help")
  static final class Api extends ControlPlaneCommands {}

  @Command(
      name = "token",
      description = "Print the login token of an iam user.",
      footer = "Options: engram token --help")
  static final class Token extends ControlPlaneCommands {}

  @Command(
      name = "audit",
      description = "Verify the audit log of the control plane.",
      footer = "Options: engram audit verify --help")
  static final class Audit extends ControlPlaneCommands {}

  @Command(
      name = "operator",
      description = "Run the Kubernetes operator.",
      footer = "Options: engram operator --help")
  static final class Operator extends ControlPlaneCommands {}

  @Command(
      name = "package",
      description = "Build the tarball, the Debian package and the image from a source checkout.",
      footer = "Options: engram package --help")
  static final class Packaging extends ControlPlaneCommands {}

  @Override
  public Integer call() throws CliException {
    throw new CliException("run this command through the engram script");
  }
}
