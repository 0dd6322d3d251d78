package io.engramdb.node.region.conflict;

import io.engramdb.node.region.Stamp;
import java.time.Instant;

/**
 * One side of a conflict. What is unknown of it is zero or empty.
 *
 * @param command the operation's command, so SET, DEL or RESTORE for any PUT
 */
public record Write(Stamp stamp, String command) {
  public static final Write UNKNOWN = new Write(Stamp.ZERO, "");

  String describe() {
    return (command.isEmpty() ? "a write" : command)
        + (stamp.region() == 0 ? "" : " of region " + stamp.region())
        + (stamp.ms() == 0 ? "" : " at " + Instant.ofEpochMilli(stamp.ms()));
  }
}
