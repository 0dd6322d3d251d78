package io.engramdb.node.command;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** What a connection has chosen with {@code CLIENT MAINT_NOTIFICATIONS}. Its endpoint keeps it. */
@NullMarked
public enum MaintenanceNotices {
  OFF,
  WITH_ADDRESS,
  /** The client reconnects to the address that it was configured with. */
  WITHOUT_ADDRESS;

  private static final List<String> ADDRESS_TYPES =
      List.of("INTERNAL-IP", "INTERNAL-FQDN", "EXTERNAL-IP", "EXTERNAL-FQDN");

  public static boolean isChosenBy(CommandSpec spec) {
    return spec.has(CommandFlag.CHOOSES_NOTICES);
  }

  /**
   * Reads {@code CLIENT MAINT_NOTIFICATIONS ON|OFF [MOVING-ENDPOINT-TYPE type]}.
   *
   * @throws CommandError if the request is malformed
   */
  public static MaintenanceNotices parse(Args args) {
    MaintenanceNotices chosen = args.count() == 3 ? WITH_ADDRESS : parseType(args);
    if (!args.is(2, "ON") && !args.is(2, "OFF")) {
      throw CommandError.SYNTAX;
    }
    return args.is(2, "ON") ? chosen : OFF;
  }

  private static MaintenanceNotices parseType(Args args) {
    if (args.count() == 5 && args.is(3, "MOVING-ENDPOINT-TYPE")) {
      if (args.is(4, "NONE")) {
        return WITHOUT_ADDRESS;
      }
      if (ADDRESS_TYPES.stream().anyMatch(type -> args.is(4, type))) {
        return WITH_ADDRESS;
      }
    }
    throw CommandError.SYNTAX;
  }
}
