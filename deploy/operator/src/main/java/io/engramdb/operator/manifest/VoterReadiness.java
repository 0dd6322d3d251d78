package io.engramdb.operator.manifest;

import java.nio.file.Path;
import java.util.List;

/**
 * The readiness probe of a log voter. It reads the voter's status file and not its health page,
 * because a cluster may pin an earlier image, whose voters have the file but no HTTP port.
 */
final class VoterReadiness {
  /** Uses only builtins of the shell. Earlier images do not write the field "ready". */
  private static final String SCRIPT =
      "read -r status <\"$0\" && case $status in"
          + " *'\"ready\":false'* | *'\"recovering\":true'* | *'\"leader\":null'*) exit 1;; esac";

  private VoterReadiness() {}

  static List<String> command(Path memberDirectory) {
    return List.of("sh", "-c", SCRIPT, memberDirectory.resolve("status.json").toString());
  }
}
