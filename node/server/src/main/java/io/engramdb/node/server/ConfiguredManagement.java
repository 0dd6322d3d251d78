package io.engramdb.node.server;

import io.engramdb.node.command.Management;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.ManagerLocks;
import io.engramdb.node.config.Parameter;
import io.engramdb.node.security.AclSettings;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The locks that the directives {@code managed-by-*} state. Immutable. */
@NullMarked
final class ConfiguredManagement implements Management {

  /** A manager's locks, and the advice for each kind of change. */
  private record Manager(
      ManagerLocks locks, String name, String cluster, String users, String parameters) {

    static Manager of(String directive, ManagerLocks locks) {
      return directive.equals(ManagerLocks.CONTROL_PLANE)
          ? new Manager(
              locks,
              "control plane",
              "use its API",
              "use CreateUser, UpdateUser or UpdateACL",
              "use UpdateParameterGroup or ResetParameterGroup")
          : new Manager(
              locks,
              "operator",
              "edit the EngramCluster",
              "edit the EngramCluster's users or authentication",
              "edit the EngramCluster's parameters");
    }
  }

  private final Configuration configuration;

  /** At least one. The control plane is first, because its users do not see the operator. */
  private final List<Manager> managers;

  private final Set<String> logins = new HashSet<>();
  private final Set<String> dedicatedLogins = new HashSet<>();

  private ConfiguredManagement(Configuration configuration, List<Manager> managers) {
    this.configuration = configuration;
    this.managers = managers;
    for (Manager manager : managers) {
      String login = UserRegistry.bytesAsText(manager.locks.login());
      logins.add(login);
      if (!manager.locks.sharedLogin() && !login.equals(User.DEFAULT_NAME)) {
        dedicatedLogins.add(login);
      }
    }
  }

  /** Keeps the settings equal to the directives. */
  static void follow(ConfigScope scope, AclSettings settings) {
    Configuration configuration = scope.configuration();
    Set<String> locked = new HashSet<>();
    scope.follow(
        () -> {
          List<Manager> managers = managers(configuration);
          settings.management =
              managers.isEmpty() ? null : new ConfiguredManagement(configuration, managers);
          Set<String> released = new HashSet<>(locked);
          locked.clear();
          managers.forEach(manager -> locked.addAll(manager.locks.parameters()));
          released.removeAll(locked);
          released.forEach(name -> resetOwnValue(configuration, name));
        },
        ManagerLocks.DIRECTIVES.toArray(String[]::new));
  }

  private static List<Manager> managers(Configuration configuration) {
    List<Manager> managers = new ArrayList<>();
    for (String directive : ManagerLocks.DIRECTIVES) {
      ManagerLocks locks = ManagerLocks.parse(configuration.text(directive));
      if (locks != null) {
        managers.add(Manager.of(directive, locks));
      }
    }
    return List.copyOf(managers);
  }

  /**
   * The catalog does not carry a node's own directives, so a node that the manager could not reach
   * would otherwise keep a value that the manager has taken back.
   */
  private static void resetOwnValue(Configuration configuration, String name) {
    Parameter parameter = configuration.table().find(name);
    if (parameter == null
        || parameter.access() != Parameter.Access.APPLICATIONS
        || parameter.clusterWide()) {
      return;
    }
    try {
      configuration.set(
          List.of(new Configuration.Assignment(parameter, configuration.textAtStart(name))));
    } catch (Configuration.RefusedChange e) {
      throw new IllegalStateException("the value from the start is refused: " + name, e);
    }
  }

  @Override
  public boolean isManager(String user) {
    return logins.contains(user);
  }

  @Override
  public boolean isDedicatedManager(String user) {
    return dedicatedLogins.contains(user);
  }

  @Override
  public String refuseCommand() {
    Manager first = managers.getFirst();
    return "Only the %s may do this; %s.".formatted(first.name, first.cluster);
  }

  @Override
  public @Nullable String refuseUser(String user) {
    String name = decode(user);
    return managers.stream()
        .filter(manager -> manager.locks.locksUser(name))
        .map(manager -> "The %s defines this user; %s.".formatted(manager.name, manager.users))
        .findFirst()
        .orElse(null);
  }

  @Override
  public @Nullable String refuseParameter(String name, String value) {
    Parameter parameter = configuration.table().find(name);
    if (parameter == null) {
      return null;
    }
    for (Manager manager : managers) {
      if (manager.locks.parameters().contains(parameter.name())) {
        return parameter.access() != Parameter.Access.SECRET && isCurrent(parameter, value)
            ? null
            : "The %s sets '%s'; %s.".formatted(manager.name, parameter.name(), manager.parameters);
      }
    }
    return parameter.access() == Parameter.Access.APPLICATIONS
        ? null
        : "'%s' concerns access or safety. %s".formatted(parameter.name(), refuseCommand());
  }

  /**
   * Libraries set what they need at every start, and repeating the manager's value undoes nothing.
   */
  private boolean isCurrent(Parameter parameter, String value) {
    String current = configuration.value(parameter);
    try {
      return current.equals(
          parameter.accept(
              parameter.type().setMerges() ? parameter.type().merge(current, value) : value));
    } catch (ConfigException malformed) {
      return false;
    }
  }

  /** A user's name has one character per byte, whereas a directive is UTF-8 text. */
  private static String decode(String user) {
    return new String(user.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }
}
