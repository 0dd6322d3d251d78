package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/** The databases that a command reaches, for the ACL rule {@code db=}. */
@NullMarked
public enum DatabaseUse implements CommandTrait {
  /** The default: the selected one if the command uses data, and otherwise none. */
  SELECTED,
  /** Every database. */
  ALL,
  /** Only the one in its argument, which later commands then use. */
  SELECTS,
  /** Only those in its arguments. */
  ARGUMENTS,
  /** The selected one, and the one in its last argument. */
  SELECTED_AND_LAST,
  /** The selected one, and the one that an option DB names after two keys. */
  SELECTED_AND_OPTION;

  /** Whether this word of a request is the number of a database. */
  public boolean isNamedAt(Args request, int word) {
    return switch (this) {
      case SELECTED, ALL -> false;
      case SELECTS, ARGUMENTS -> true;
      case SELECTED_AND_LAST -> word == request.count() - 1;
      case SELECTED_AND_OPTION -> word > 3 && request.is(word - 1, "DB");
    };
  }
}
