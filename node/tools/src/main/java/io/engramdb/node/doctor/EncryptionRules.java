package io.engramdb.node.doctor;

import io.engramdb.node.admin.v1.EncryptionStatus;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.orchestration.EncryptionProgress;
import java.util.stream.Stream;

/** Whether encryption at rest is in force. Encrypted volumes are invisible, so none is no fault. */
final class EncryptionRules {
  private static final Finding OFF =
      new Finding(
          Outcome.SKIPPED,
          "cluster",
          "encryption at rest is off",
          "Unless the volumes are encrypted, set data-key-file (docs/security.md).");

  private EncryptionRules() {}

  static Stream<Finding> check(Observation observation) {
    return observation.answers().anyMatch(MemberStatus::hasEncryption)
        ? observation.eachServer(EncryptionRules::member)
        : observation.wholeCluster(OFF);
  }

  private static Finding member(MemberStatus member) {
    EncryptionStatus status = member.getEncryption();
    if (!member.hasEncryption()) {
      return Finding.fail(
          "has no data key, but other members do", "Set its data-key-file, and restart it.");
    }
    if (!status.getKeyFileError().isEmpty()) {
      return Finding.fail(
          status.getKeyFileError(), "Restore the key file, or the member cannot start again.");
    }
    if (status.getMissingKeysCount() > 0) {
      return Finding.fail(
          "its data-key-file lacks " + String.join(", ", status.getMissingKeysList()),
          "Put these keys back into the file, or the member cannot start again.");
    }
    if (EncryptionProgress.hasPlaintext(status)) {
      return Finding.warn(
          "still has plaintext",
          "Give all members the key and this release, keep them up, and wait.");
    }
    return EncryptionProgress.isDone(status)
        ? Finding.PASS
        : Finding.warn(
            "has not finished the key rotation",
            "Give all members the new key, and keep the old keys until this check passes.");
  }
}
