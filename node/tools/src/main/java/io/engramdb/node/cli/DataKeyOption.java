package io.engramdb.node.cli;

import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option of the commands that read a member's encrypted files. */
@NullMarked
final class DataKeyOption {
  @Option(
      names = "--data-key-file",
      paramLabel = "FILE",
      description = "the members' data-key-file, if the data are encrypted")
  @Nullable Path file;

  KeyRing keys() throws CliException {
    try {
      return file == null ? KeyRing.EMPTY : KeyRing.read(file, "--data-key-file");
    } catch (StoreException e) {
      throw new CliException(String.valueOf(e.getMessage()), e);
    }
  }
}
