package io.engramdb.node.orchestration.setup;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Parameter;
import io.engramdb.snapshot.objects.StoreUrl;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks of command-line settings. Each fails with INVALID_ARGUMENT. */
public final class SettingRules {
  public static final int MAX_PORT = 65_535;

  private SettingRules() {}

  public static void zone(String zone) {
    require(
        zone.matches("[\\w.-]{1,63}"),
        "a zone name has 1 to 63 letters, digits, dots, hyphens and underscores");
  }

  public static void login(@Nullable String user, @Nullable String password) {
    require(
        user == null || user.matches("[^\\s\"'#\\\\]{1,128}"),
        "--user is a name without blanks and quotes");
    require(user == null || password != null, "--user needs --password");
    require(
        password == null || (!password.isEmpty() && isPrintable(password)),
        "--password is a text without control characters");
  }

  /** Checks that a server accepts the directive. */
  public static void directive(String name, String value) {
    require(isPrintable(value), "--set: a value is a text without control characters");
    Parameter parameter = ConfigTable.standard().find(name);
    if (parameter == null) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "there is no directive '" + name + "'");
    }
    try {
      parameter.accept(value);
      if (name.equals("snapshot-store")) {
        StoreUrl.parse(value);
      }
    } catch (ConfigException | IllegalArgumentException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, name, e);
    }
  }

  /** Claims consecutive ports for an option; none if the first is 0. */
  public static void reserve(Map<Integer, String> taken, String option, int first, int count) {
    require(
        first + count - 1 <= MAX_PORT,
        option + " " + first + " leaves no room for " + count + " ports");
    for (int port = first; first != 0 && port < first + count; port++) {
      String other = taken.put(port, option);
      require(
          other == null,
          other + " and " + option + " need ranges that do not overlap, but both include " + port);
    }
  }

  private static boolean isPrintable(String text) {
    return text.chars().allMatch(c -> c >= ' ');
  }

  public static void range(String name, int value, int min, int max) {
    require(
        value >= min && value <= max, name + " is from " + min + " to " + max + ", not " + value);
  }

  public static void require(boolean condition, String rule) {
    if (!condition) {
      throw new AdminException(Reason.INVALID_ARGUMENT, rule);
    }
  }
}
