package io.engramdb.node.command;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** A command's request to change users or parameters in the whole cluster. */
@NullMarked
public sealed interface CatalogChange {
  /** The full name of the command, for which the caller needs permission. */
  default String command() {
    return switch (this) {
      case SetUser _ -> "acl|setuser";
      case DeleteUsers _ -> "acl|deluser";
      case LoadUsers _ -> "acl|load";
      case SetParameters _ -> "config|set";
    };
  }

  /** Applies modifiers to a user. Each selector is one modifier. */
  record SetUser(String name, List<String> modifiers) implements CatalogChange {}

  /** Deletes users, which need not exist on this node. */
  record DeleteUsers(Set<String> names) implements CatalogChange {}

  /** Replaces all users. */
  record LoadUsers(Map<String, String> rulesByName) implements CatalogChange {}

  /** Distributes canonical values that this node has accepted. */
  record SetParameters(Map<String, String> values) implements CatalogChange {}
}
