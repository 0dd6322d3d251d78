package io.engramdb.node.security;

import io.engramdb.node.base.Excerpt;
import io.engramdb.node.command.Account;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.DatabaseUse;
import org.jspecify.annotations.Nullable;

/**
 * Refuses what the user's rules do not allow. Costs one look for a user who may do everything, and
 * allocates only where it refuses. One per shard, shard thread only.
 */
public final class AclCheck implements AdmissionCheck {

  private static final String KEY_DENIED = "No permissions to access a key";
  private static final String CHANNEL_DENIED = "No permissions to access a channel";
  private static final String DATABASE_DENIED = "No permissions to access database";
  private static final CommandError NO_KEY = noPermission(KEY_DENIED);
  private static final CommandError NO_CHANNEL = noPermission(CHANNEL_DENIED);
  private static final String CHANGED =
      "ACLs rules changed between the moment the transaction was accumulated and the EXEC call."
          + " This command is no longer allowed for the following reason: ";
  private static final String IN_SCRIPT = "ACL failure in script: ";

  private final UserRegistry users;
  private final RightsJudge judge = new RightsJudge();

  public AclCheck(UserRegistry users) {
    this.users = users;
  }

  @Override
  public @Nullable CommandError refuse(CommandSpec spec, Args args, ClientState client) {
    Account account = client.account;
    if (account == null || account.unlimited() || client.onSentinelPort) {
      return null;
    }
    AclLog.Context context =
        client.transaction.open ? AclLog.Context.MULTI : AclLog.Context.TOP_LEVEL;
    return switch (judge(account, spec, args, client, context)) {
      case ALLOWED -> null;
      case DATABASE -> noPermission(DATABASE_DENIED);
      case KEY -> NO_KEY;
      case CHANNEL -> NO_CHANNEL;
      default -> noPermission(commandDenied(account.name(), spec));
    };
  }

  @Override
  public @Nullable CommandError refuseQueued(CommandSpec spec, Args args, ClientState client) {
    Account account = client.account;
    if (account == null || account.unlimited()) {
      return null;
    }
    return switch (judge(account, spec, args, client, AclLog.Context.MULTI)) {
      case ALLOWED -> null;
      case DATABASE -> noPermission(CHANGED + "no permission to access the database");
      case KEY -> noPermission(CHANGED + "no permission to touch the specified keys");
      case CHANNEL ->
          noPermission(CHANGED + "no permission to access one of the channels used as arguments");
      default -> noPermission(CHANGED + "no permission to execute the command or subcommand");
    };
  }

  @Override
  public @Nullable CommandError refuseInScript(CommandSpec spec, Args args, ClientState client) {
    Account account = client.account;
    if (account == null || account.unlimited()) {
      return null;
    }
    return switch (judge(account, spec, args, client, AclLog.Context.SCRIPT)) {
      case ALLOWED -> null;
      case DATABASE -> CommandError.err(IN_SCRIPT + DATABASE_DENIED);
      case KEY -> CommandError.err(IN_SCRIPT + KEY_DENIED);
      case CHANNEL -> CommandError.err(IN_SCRIPT + CHANNEL_DENIED);
      default -> CommandError.err(IN_SCRIPT + commandDenied(account.name(), spec));
    };
  }

  /** Not logged. */
  @Override
  public boolean permits(CommandSpec spec, Args args, ClientState client) {
    Account account = client.account;
    return account == null
        || account.unlimited()
        || judge.judge(((UserAccount) account).user(), spec, args, client.database)
            == Verdict.ALLOWED;
  }

  /** As below, for a command that uses no database. */
  public @Nullable String explain(User user, CommandSpec spec, Args args) {
    return explain(user, spec, args, RightsJudge.ANY_DATABASE);
  }

  /** Why that user may not run the command, in the words of ACL DRYRUN; null if it may. */
  public @Nullable String explain(User user, CommandSpec spec, Args args, int database) {
    String who = "User " + user.name() + " has no permissions to ";
    return switch (judge.judge(user, spec, args, database)) {
      case ALLOWED -> ManagementCheck.explain(users, user.name(), spec, args);
      case DATABASE -> who + "access database " + denied(spec, args);
      case KEY -> who + "access the '" + args.text(judge.deniedPlace()) + "' key";
      case CHANNEL -> who + "access the '" + args.text(judge.deniedPlace()) + "' channel";
      default -> commandDenied(user.name(), spec);
    };
  }

  private static String commandDenied(String user, CommandSpec spec) {
    return "User " + user + " has no permissions to run the '" + spec.fullName() + "' command";
  }

  private Verdict judge(
      Account account, CommandSpec spec, Args args, ClientState client, AclLog.Context context) {
    User user = ((UserAccount) account).user();
    Verdict verdict = judge.judge(user, spec, args, client.database);
    if (verdict != Verdict.ALLOWED && user.limitsDatabases() && hasQueuedSelect(client)) {
      // EXEC checks the command again, in the database that it will use.
      verdict = judge.judge(user, spec, args, RightsJudge.ANY_DATABASE);
    }
    if (verdict != Verdict.ALLOWED) {
      users.log().add(verdict, context, denied(spec, args), account.name(), client);
      users.audit().commandRefused(client, context, spec, verdict.wireName());
    }
    return verdict;
  }

  private static boolean hasQueuedSelect(ClientState client) {
    return client.transaction.open
        && client.transaction.queue().stream()
            .anyMatch(queued -> queued.spec().databaseUse() == DatabaseUse.SELECTS);
  }

  /** The argument that the last verdict blames, or else the command. */
  private String denied(CommandSpec spec, Args args) {
    int place = judge.deniedPlace();
    return place == 0
        ? spec.fullName()
        : Excerpt.of(args.array(), args.offset(place), args.length(place));
  }

  private static CommandError noPermission(String message) {
    return new CommandError("NOPERM", message);
  }
}
