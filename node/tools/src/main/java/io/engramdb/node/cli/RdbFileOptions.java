package io.engramdb.node.cli;

import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.ModuleDecoder;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.sealed.MissingKeyException;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.tool.KnownModules;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What the commands about an RDB file have in common. */
final class RdbFileOptions {
  @Parameters(paramLabel = "FILE", description = "the RDB file")
  Path file;

  @Option(
      names = "--skip-modules",
      description = "step over data of unsupported modules instead of refusing the file")
  boolean skipModules;

  @Mixin DataKeyOption key;

  ModulePolicy modules() {
    return skipModules ? ModulePolicy.SKIP : ModulePolicy.FAIL;
  }

  /** The module types that a node of this installation can hold. */
  KnownModules knownModules() {
    Features features = Features.installed();
    return new ModuleDecoder(features.valueTypes()).withAux(features.auxTypes());
  }

  /** Names the option that avoids this fault, if there is one. */
  static String hint(@Nullable RdbException fault) {
    return fault != null && fault.fault() == RdbFault.MODULE ? ModulePolicy.SKIP_HINT : "";
  }

  /** A failing disk or a missing file, in one line. */
  CliException unreadable(IOException e) {
    if (e instanceof MissingKeyException || e instanceof StoreException) {
      return new CliException(String.valueOf(e.getMessage()), e);
    }
    String reason =
        switch (e) {
          case NoSuchFileException missing -> "there is no such file";
          case AccessDeniedException denied -> "access is denied";
          default -> String.valueOf(e.getMessage());
        };
    return new CliException(file + ": " + reason, e);
  }
}
