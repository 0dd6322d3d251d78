package io.engramdb.node.server;

import io.engramdb.node.command.CommandTable;
import io.engramdb.node.config.ConfigErrors;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.security.AclFile;
import io.engramdb.node.security.AclRules;
import io.engramdb.node.security.AclSettings;
import io.engramdb.node.security.RuleException;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The users that the configuration names: {@code user NAME rule …} lines or an {@code aclfile}, and
 * {@code requirepass}. What the log says of the same names stands above them.
 */
final class ConfiguredUsers {
  private ConfiguredUsers() {}

  /**
   * Gives the registry its users, and lets it follow the configuration from then on.
   *
   * @param registry knows the commands already
   * @throws ConfigException if a rule is not understood
   */
  static void read(ConfigScope scope, UserRegistry registry) throws ConfigException {
    Configuration configuration = scope.configuration();
    AclSettings settings = registry.settings();
    // A shard restart parses the users again; a changed default must not widen their permissions.
    settings.everyChannel = configuration.textAtStart("acl-pubsub-default").equals("allchannels");
    scope.followNumber(
        "acllog-max-len",
        count -> settings.maxLogEntries = (int) Math.min(Integer.MAX_VALUE, count));
    settings.file = file(configuration);
    registry.configure(users(configuration, registry.rules()));
    scope.followText(
        "acl-pubsub-default", value -> settings.everyChannel = value.equals("allchannels"));
    String password = configuration.text("requirepass");
    if (!password.isEmpty()) {
      registry.requirePassword(password);
    }
    scope.listen(
        changed -> {
          if (!settings.catalogSetsPassword.getAsBoolean()) {
            registry.requirePassword(changed.text("requirepass"));
          }
        },
        "requirepass");
  }

  /** Fails where {@link #read} would, for a node with these commands. */
  static void check(Configuration configuration, CommandTable commands) throws ConfigException {
    AclSettings settings = new AclSettings();
    settings.everyChannel = configuration.text("acl-pubsub-default").equals("allchannels");
    users(configuration, new AclRules(commands, settings));
  }

  private static String file(Configuration configuration) {
    // As in Redis, which works in that directory.
    return configuration.text("aclfile").isEmpty()
        ? ""
        : Path.of(configuration.text("dir")).resolve(configuration.text("aclfile")).toString();
  }

  private static List<User> users(Configuration configuration, AclRules rules)
      throws ConfigException {
    String file = file(configuration);
    List<String> lines = configuration.lines("user");
    if (!file.isEmpty() && !lines.isEmpty()) {
      throw new ConfigException("users are named in the configuration and in an aclfile: use one");
    }
    return file.isEmpty() ? parse(lines, rules) : load(Path.of(file), rules);
  }

  private static List<User> load(Path file, AclRules rules) throws ConfigException {
    try {
      return AclFile.read(file, rules);
    } catch (AclFile.BadFileException e) {
      throw new ConfigException(e.getMessage());
    }
  }

  /** Checks {@code user} lines except for command names, which only an assembled node knows. */
  static void checkSyntax(Configuration configuration, ConfigErrors errors) {
    List<String> lines =
        configuration.lines("user").stream()
            .map(line -> line.replaceAll("(\\s\\(?[+-])[^@\\s)][^\\s)]*", "$1@all"))
            .toList();
    parse(lines, new AclRules(new CommandTable.Builder().build(), new AclSettings()), errors);
  }

  private static List<User> parse(List<String> lines, AclRules rules) throws ConfigException {
    ConfigErrors errors = new ConfigErrors();
    List<User> users = parse(lines, rules, errors);
    errors.throwIfAny();
    return users;
  }

  private static List<User> parse(List<String> lines, AclRules rules, ConfigErrors errors) {
    List<User> users = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (String line : lines) {
      try {
        User user = parse(line, rules);
        if (!names.add(user.name())) {
          throw new ConfigException(
              "Duplicate user '" + user.name() + "' found: it is defined twice");
        }
        users.add(user);
      } catch (ConfigException wrong) {
        errors.add(wrong);
      }
    }
    return users;
  }

  /** A user from the words behind {@code user}. */
  static User parse(String line, AclRules rules) throws ConfigException {
    String[] words = UserRegistry.bytesAsText(line).split("[ \\t]+");
    try {
      List<String> merged = AclRules.merge(Arrays.asList(words).subList(1, words.length));
      return rules.apply(rules.fresh(words[0]), merged);
    } catch (RuleException e) {
      // The rule may be a mistyped password: it is not repeated.
      throw new ConfigException(
          "user " + words[0] + ": a rule is not understood: " + e.getMessage());
    }
  }
}
