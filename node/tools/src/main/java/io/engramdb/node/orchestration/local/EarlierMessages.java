package io.engramdb.node.orchestration.local;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.LogRedaction;
import io.engramdb.node.orchestration.setup.DataKeyRules;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Removes keys and values from what a member logged before it had a data key. */
final class EarlierMessages {
  private EarlierMessages() {}

  /** Call while the member is stopped, before its configuration gets the key. */
  static void redact(ClusterDirectory files, ClusterMember member) {
    Path config = files.configFile(member);
    try {
      if (!member.keepsSnapshots()
          || Files.notExists(config)
          || Files.readString(config, ISO_8859_1).contains("\n" + DataKeyRules.DIRECTIVE + " ")) {
        return;
      }
      for (Path directory : List.of(files.of(member), files.ofProcess(member))) {
        redact(directory.resolve("engram.log"));
        redact(directory.resolve("engram.log.1"));
      }
    } catch (IOException e) {
      throw new AdminException(
          Reason.OPERATION_FAILED, "cannot redact the messages of " + member.name(), e);
    }
  }

  private static void redact(Path log) throws IOException {
    if (!Files.isRegularFile(log)) {
      return;
    }
    Path redacted = Files.createTempFile(log.getParent(), "engram.log", ".tmp");
    try (BufferedReader in = Files.newBufferedReader(log, ISO_8859_1);
        Writer out = Files.newBufferedWriter(redacted, ISO_8859_1)) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        out.append(LogRedaction.apply(line)).append('\n');
      }
      out.flush();
      Files.move(redacted, log, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(redacted);
    }
  }
}
