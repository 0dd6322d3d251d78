package io.engramdb.node.cli;

import io.engramdb.node.config.BundleFiles;
import io.engramdb.node.server.HostMain;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code engram host}: members of several shards in one process, in the foreground. */
@Command(
    name = HostCommand.NAME,
    description = {
      "Run members of several shards in one process, in the foreground.",
      "FILE has a line 'shards N', which divides the heap, and up to N lines 'member PATH', each"
          + " naming the configuration file of a node, log voter or snapshotter. Adding or deleting"
          + " a line starts or stops that member.",
      "FILE may also be a directory written by engram bundle."
    },
    mixinStandardHelpOptions = true)
final class HostCommand implements Callable<Integer> {

  static final String NAME = "host";

  @Parameters(paramLabel = "FILE", description = "The list of members.")
  Path file = Path.of("");

  @Option(names = "--dir", paramLabel = "DIR", description = "data directory of a bundle")
  @Nullable Path data;

  @Option(names = "--check-config", description = "only report the configuration's errors")
  boolean checkConfig;

  @Override
  public Integer call() throws CliException {
    if (data == null && Files.isDirectory(file)) {
      throw new CliException("a bundle needs --dir, the directory for its data");
    }
    if (checkConfig) {
      return HostMain.check(file, data);
    }
    return data == null ? HostMain.run(file) : HostMain.runBundle(new BundleFiles(file), data);
  }
}
