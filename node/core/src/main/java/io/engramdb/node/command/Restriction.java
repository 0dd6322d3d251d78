package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Which requests of a command the applications of a managed cluster are refused, whatever their ACL
 * rules allow. A row with the flag {@link CommandFlag#ADMIN} is {@link #MANAGER_ONLY} unless it
 * states otherwise, and any other row is {@link #NONE}.
 */
@NullMarked
@FunctionalInterface
public non-sealed interface Restriction extends CommandTrait {

  /** The command cannot undo users, allow lists, parameters, membership or backups. */
  Restriction NONE = (_, _) -> null;

  Restriction MANAGER_ONLY = (management, _) -> management.refuseCommand();

  /** Returns the reason, or null if an application may send the request, which may be malformed. */
  @Nullable String refusal(Management management, Args args);

  /** For a command that changes the users named by up to {@code count} arguments. */
  static Restriction users(int first, int count) {
    return (management, args) -> {
      String refusal = null;
      for (int i = first; refusal == null && i < args.count() && i - first < count; i++) {
        refusal = management.refuseUser(args.text(i));
      }
      return refusal;
    };
  }

  /** For a command whose arguments, from an index on, are directives and their values. */
  static Restriction parameters(int first) {
    return (management, args) -> {
      String refusal = null;
      for (int i = first; refusal == null && i + 1 < args.count(); i += 2) {
        refusal = management.refuseParameter(args.text(i), args.text(i + 1));
      }
      return refusal;
    };
  }

  /** For a command that only reports if the argument at an index is this word, in upper case. */
  static Restriction managerOnlyExcept(int index, String word) {
    return (management, args) ->
        index < args.count() && args.is(index, word) ? null : management.refuseCommand();
  }
}
