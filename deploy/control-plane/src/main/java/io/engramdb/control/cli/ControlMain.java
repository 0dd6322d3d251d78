package io.engramdb.control.cli;

import io.engramdb.control.event.Topics;
import io.engramdb.control.worker.Failures;
import io.engramdb.node.server.ProcessDefaults;
import java.io.IOException;
import java.net.URI;
import picocli.CommandLine;

/** The entry point of the commands that need the control plane's class path. */
@CommandLine.Command(
    name = "engram",
    subcommands = {ServeCommand.class, ApiCommand.class, TokenCommand.class, AuditCommand.class})
public final class ControlMain {
  static final String DEFAULT_PORT = "8600";
  static final String DEFAULT_REGION = "us-east-1";

  static final int FAILED = 1;
  private static final int WRONG_USE = 64;

  private ControlMain() {}

  public static void main(String[] arguments) {
    ProcessDefaults.apply();
    System.exit(commandLine().execute(arguments));
  }

  /** Returns the commands with their error handling. */
  public static CommandLine commandLine() {
    return new CommandLine(new ControlMain())
        .setExpandAtFiles(false)
        .registerConverter(URI.class, ControlMain::httpUrl)
        .setParameterExceptionHandler(
            (wrong, _) -> {
              CommandLine command = wrong.getCommandLine();
              command
                  .getErr()
                  .printf(
                      "engram: %s (see: %s --help)%n",
                      wrong.getMessage(), command.getCommandSpec().qualifiedName());
              return WRONG_USE;
            })
        .setExecutionExceptionHandler(
            (failure, command, _) -> {
              if (!(failure instanceof IOException)) {
                throw failure;
              }
              command.getErr().println("engram: " + Failures.describe(failure));
              return FAILED;
            });
  }

  static void requireUsage(CommandLine.Model.CommandSpec spec, boolean condition, String message) {
    if (!condition) {
      throw new CommandLine.ParameterException(spec.commandLine(), message);
    }
  }

  private static URI httpUrl(String text) {
    if (!Topics.isHttpUrl(text)) {
      throw new CommandLine.TypeConversionException(
          "expected http://HOST:PORT or https://HOST:PORT");
    }
    return URI.create(text);
  }
}
