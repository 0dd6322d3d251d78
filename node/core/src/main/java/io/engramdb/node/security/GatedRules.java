package io.engramdb.node.security;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.VersionRefusal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps rules that name a new command, a new category or databases out of the log until the feature
 * version allows them. A member of an older build could not parse such a user.
 */
@NullMarked
public final class GatedRules {
  /** Captures the command or category of a rule, which may begin or end a selector. */
  private static final Pattern COMMAND_RULE = Pattern.compile("(?:^|\\s)\\(?[+-]([^\\s)]+)");

  private static final Pattern DATABASE_RULE = Pattern.compile("(?i)(?:^|\\s)\\(?(?:db=|resetdbs)");

  private GatedRules() {}

  /**
   * Checks a user's rules, or modifiers for them.
   *
   * @throws CommandError if they name something that needs a later version
   */
  public static void check(CommandTable table, FeatureVersion current, List<String> rules) {
    if (!current.supportsDatabaseRules() && rules.stream().anyMatch(DATABASE_RULE.asPredicate())) {
      throw VersionRefusal.of("a rule about databases", FeatureVersion.CLOCK_STEPS, current);
    }
    for (CommandSpec spec : table.gated()) {
      CommandError refusal = spec.refuseUnder(current);
      if (refusal != null && rules.stream().anyMatch(text -> names(text, spec, table, current))) {
        throw refusal;
      }
    }
  }

  private static boolean names(
      String rules, CommandSpec spec, CommandTable table, FeatureVersion current) {
    Matcher rule = COMMAND_RULE.matcher(rules);
    while (rule.find()) {
      String name = rule.group(1).toLowerCase(Locale.ROOT);
      if ((name + '|').startsWith(spec.fullName() + '|')
          || (isInCategory(spec, name) && isNewCategory(name, table, current))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isNewCategory(String name, CommandTable table, FeatureVersion current) {
    return table.all().stream()
        .noneMatch(spec -> isInCategory(spec, name) && spec.isAvailableUnder(current));
  }

  private static boolean isInCategory(CommandSpec spec, String name) {
    return spec.categories().stream().anyMatch(each -> name.equals('@' + each.wireName()));
  }
}
