package io.engramdb.node.cli;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code engram region}. */
@Command(
    name = "region",
    description = "Link clusters as regions that all take writes.",
    mixinStandardHelpOptions = true,
    subcommands = {
      RegionAddCommand.class,
      RegionRemoveCommand.class,
      RegionStatusCommand.class,
      RegionVerifyCommand.class,
      RegionConflictsCommand.class
    })
@NullMarked
final class RegionCommand implements Runnable {
  @Spec @Nullable CommandSpec spec;

  /** A call of the regions' API, whose exceptions have messages for the user. */
  interface Request<T> {
    T send() throws IOException;
  }

  static <T> T ask(Request<T> request) throws CliException {
    try {
      return request.send();
    } catch (IOException e) {
      throw new CliException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void run() {
    throw new ParameterException(
        Objects.requireNonNull(spec).commandLine(),
        "say what to do: add, remove, status, verify or conflicts");
  }
}
