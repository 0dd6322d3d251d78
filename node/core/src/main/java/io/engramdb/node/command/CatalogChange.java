package io.engramdb.node.command;

import io.engramdb.node.engine.CatalogKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** A command's request to change users, parameters or an entry in the whole cluster. */
@NullMarked
public sealed interface CatalogChange {
  /** The full name of the command, for which the caller needs permission. */
  default String command() {
    return switch (this) {
      case SetUser _ -> "acl|setuser";
      case DeleteUsers _ -> "acl|deluser";
      case LoadUsers _ -> "acl|load";
      case SetParameters _ -> "config|set";
      case EditEntry edit -> edit.command();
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

  /** Changes an entry of a feature's kind; see {@link StateCommands#changeEntry}. */
  record EditEntry(String command, CatalogKind kind, String name, UnaryOperator<String> edit)
      implements CatalogChange {

    /** Every data node of the cluster holds every entry. */
    private static final int MAX_LENGTH = 1 << 20;

    /** Returns the new value, or throws a {@link CommandError}. */
    public String applyTo(String current) {
      String value = edit.apply(current);
      if ((long) name.length() + value.length() > MAX_LENGTH) {
        throw CommandError.err("A catalog entry may not exceed 1 MiB");
      }
      return value;
    }
  }
}
