package io.engramdb.node.cli;

import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.tool.RdbDump;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code engram rdb dump}: what a file holds. */
@Command(
    name = "dump",
    description = "Write one line of JSON per key of an RDB file, strings in base64.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:everything was written",
      "1:the file is damaged, is unsupported or can't be read"
    })
final class RdbDumpCommand implements Callable<Integer> {
  @Mixin RdbFileOptions options;
  @Spec CommandSpec spec;

  @Option(
      names = "--order",
      paramLabel = "key|file",
      description = {
        "key (default): by database and key; reads the file twice and writes nothing",
        "if it is damaged. file: as in the file, in one go and little memory"
      })
  String order = "key";

  @Override
  public Integer call() throws CliException {
    RdbDump.Order chosen =
        switch (order.toLowerCase(Locale.ROOT)) {
          case "key" -> RdbDump.Order.KEY;
          case "file" -> RdbDump.Order.FILE;
          default -> throw new CliException("--order " + order + ": must be key or file");
        };
    // Not the text stream of picocli: what is written is bytes, and may be many. Not closed: it is
    // the process's, not this command's.
    FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    try {
      long skipped =
          RdbDump.dump(
              options.file,
              options.key.keys(),
              chosen,
              options.modules(),
              options.knownModules(),
              out);
      if (skipped > 0) {
        PrintWriter err = spec.commandLine().getErr();
        err.println("engram: " + skipped + " keys of modules left out");
        err.flush();
      }
      return ExitCode.OK;
    } catch (RdbException e) {
      throw new CliException(
          options.file + ": " + e.verdict() + ": " + e.getMessage() + RdbFileOptions.hint(e), e);
    } catch (IOException e) {
      throw options.unreadable(e);
    }
  }
}
