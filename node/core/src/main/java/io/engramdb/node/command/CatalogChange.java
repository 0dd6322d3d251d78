package io.engramdb.node.command;

import io.engramdb.node.engine.CatalogKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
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
      case SetParameters set -> set.command();
      case EditEntries edit -> edit.command();
    };
  }

  /** Applies modifiers to a user. Each selector is one modifier. */
  record SetUser(String name, List<String> modifiers) implements CatalogChange {}

  /** Deletes users, which need not exist on this node. */
  record DeleteUsers(Set<String> names) implements CatalogChange {}

  /** Replaces all users. */
  record LoadUsers(Map<String, String> rulesByName) implements CatalogChange {}

  /** Distributes canonical values that this node has accepted. */
  record SetParameters(String command, Map<String, String> values) implements CatalogChange {}

  /** Changes entries of features; see {@link StateCommands#changeEntries}. */
  record EditEntries(String command, Consumer<CatalogDraft> edit) implements CatalogChange {

    /** An edit of one entry, from its current value to the new one. */
    public EditEntries(String command, CatalogKind kind, String name, UnaryOperator<String> edit) {
      this(command, draft -> draft.put(kind, name, edit.apply(draft.get(kind, name))));
    }
  }
}
