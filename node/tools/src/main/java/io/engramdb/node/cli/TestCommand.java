package io.engramdb.node.cli;

import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * The help entry of {@code engram test}. In a source checkout the launcher runs the command itself,
 * because it must work before Java is installed.
 */
@Command(
    name = "test",
    description = "Installs what the tests need, then runs the linters and tests.",
    mixinStandardHelpOptions = true)
final class TestCommand implements Callable<Integer> {
  @Parameters(paramLabel = "NAME", description = "A test class, or the directory of a module.")
  List<String> names = List.of();

  @Override
  public Integer call() throws CliException {
    throw new CliException("the tests need the sources; run ./engram test in a source checkout");
  }
}
