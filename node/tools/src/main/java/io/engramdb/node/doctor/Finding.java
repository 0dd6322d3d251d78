package io.engramdb.node.doctor;

/**
 * What a check found.
 *
 * @param subject a member's name, "shard ID" or "cluster"
 */
public record Finding(Outcome status, String subject, String message, String remedy) {
  private static final String CLUSTER = "cluster";

  static final Finding PASS = new Finding(Outcome.PASS, CLUSTER, "", "");

  static Finding fail(String message, String remedy) {
    return new Finding(Outcome.FAIL, CLUSTER, message, remedy);
  }

  static Finding warn(String message, String remedy) {
    return new Finding(Outcome.WARN, CLUSTER, message, remedy);
  }

  static Finding unknown(String message, String remedy) {
    return new Finding(Outcome.UNKNOWN, CLUSTER, message, remedy);
  }

  Finding about(String other) {
    return new Finding(status, other, message, remedy);
  }
}
