package io.engramdb.control.user;

import static io.engramdb.control.api.ApiException.require;
import static io.engramdb.node.command.Traits.ON_ANCHOR;
import static java.util.Objects.requireNonNull;

import io.engramdb.control.api.ApiException;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.TextLines;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.CommandDocs;
import io.engramdb.node.security.AclRules;
import io.engramdb.node.security.AclSettings;
import io.engramdb.node.security.RuleException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Validates access strings with the parser of the data nodes, so that no node refuses one later.
 */
public final class AccessStrings {
  private static final int MAX_CHARS = 64 << 10;
  private static final Pattern PASSWORD_RULE =
      Pattern.compile("(?is)\\(?[<>#!].*|nopass|resetpass|reset");
  private static final AclRules RULES = new AclRules(commandNames(), new AclSettings());

  private AccessStrings() {}

  /** Returns the arguments for {@code ACL SETUSER}. */
  public static List<String> rules(String accessString) {
    return List.of(accessString.strip().split("\\s+", -1));
  }

  static String validate(String accessString) {
    require(
        !accessString.isBlank() && accessString.length() <= MAX_CHARS,
        "AccessString has 1 to " + MAX_CHARS + " characters.");
    List<String> rules = rules(TextLines.encode(accessString.strip()));
    require(
        rules.stream().noneMatch(PASSWORD_RULE.asMatchPredicate()),
        "AccessString must not set or reset passwords. Use AuthenticationMode.");
    try {
      RULES.apply(RULES.fresh("user"), AclRules.merge(rules));
      return accessString;
    } catch (RuleException e) {
      throw ApiException.invalid(
          "AccessString has the invalid rule '"
              + TextLines.decode(e.rule())
              + "': "
              + e.getMessage());
    }
  }

  /** Builds a table without handlers, because the real ones need a running shard. */
  private static CommandTable commandNames() {
    CommandTable.Builder table =
        new CommandTable.Builder().group(CommandGroup.GENERIC, FeatureVersion.INITIAL);
    Map<String, CommandSpec> commands = new HashMap<>();
    for (String name : new TreeSet<>(CommandDocs.names())) {
      String[] parts = name.split("\\|", 2);
      if (parts.length == 1) {
        commands.put(name, table.container(name, "1.0.0", -2).add(ON_ANCHOR));
      } else {
        table
            .within(requireNonNull(commands.get(parts[0])))
            .other(parts[1], "1.0.0", -2, (_, _, _) -> {})
            .add(ON_ANCHOR);
      }
    }
    return table.build();
  }
}
