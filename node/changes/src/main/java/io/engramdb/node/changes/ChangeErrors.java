package io.engramdb.node.changes;

import io.engramdb.node.base.Excerpt;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.changes.v1.ShardReply;
import io.engramdb.node.command.CommandError;

/** The errors that clients get. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class ChangeErrors {
  private static final String START_AGAIN = "Start again with CHANGES START SNAPSHOT";
  private static final String INVALID = "CURSORINVALID";

  static final CommandError DAMAGED =
      new CommandError(
          INVALID, "The cursor is damaged. Send it exactly as CHANGES returned it, or start again");
  static final CommandError NEWER_FORMAT =
      new CommandError(INVALID, "The cursor is from a newer release. Send it to an upgraded node");
  static final String FOREIGN_CODE = "CURSORFOREIGN";
  static final CommandError FOREIGN =
      new CommandError(
          FOREIGN_CODE,
          "The cursor belongs to another cluster, or to this one before a restore. " + START_AGAIN);
  static final String EXPIRED = "CURSOREXPIRED";

  private ChangeErrors() {}

  /** The error for a reply of this shard that is not OK. */
  static CommandError of(String shard, ShardReply reply) {
    String reason = "shard " + shard + ": " + reply.getMessage();
    return switch (reply.getStatus()) {
      case FOREIGN, UNKNOWN_SHARD -> FOREIGN;
      case MISSING ->
          new CommandError(
              EXPIRED,
              "The changes are no longer retained ("
                  + reason
                  + "). "
                  + START_AGAIN
                  + ", and raise changes-retention or archive the log");
      case UNCLEAR_TIME ->
          CommandError.err(
              "AT is ambiguous (" + reason + "). Start at an earlier time or with SNAPSHOT");
      case NO_PRIMARY -> new CommandError("CLUSTERDOWN", passing(reason));
      default -> tryAgain(reason);
    };
  }

  static CommandError tryAgain(String reason) {
    return new CommandError("TRYAGAIN", passing(reason));
  }

  static CommandError unowned(SlotSet slots) {
    String ranges = Excerpt.of(SlotCodec.text(slots));
    return new CommandError("CLUSTERDOWN", passing("no known shard has the slots " + ranges));
  }

  private static String passing(String reason) {
    return "Cannot read the changes now (" + reason + "). Send the same command again";
  }
}
