package io.engramdb.node.security;

import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Management;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Applies a command's {@link io.engramdb.node.command.Restriction} to the requests that the user's
 * ACL rules allow. It wraps the {@link AclCheck}, so that other commands pay for no further call in
 * the executor's list. Shard thread only.
 */
@NullMarked
public final class ManagementCheck implements AdmissionCheck {

  private final UserRegistry users;
  private final AclCheck rules;

  public ManagementCheck(UserRegistry users) {
    this.users = users;
    rules = new AclCheck(users);
  }

  /** Returns why the manager's locks refuse this request of a user, or null. Any thread. */
  static @Nullable String explain(UserRegistry users, String user, CommandSpec spec, Args args) {
    Management management = users.settings().management;
    String reason =
        management == null || management.isManager(user)
            ? null
            : spec.restriction().refusal(management, args);
    return reason == null
        ? null
        : "User %s cannot run '%s' in a managed cluster. %s"
            .formatted(user, spec.fullName(), reason);
  }

  @Override
  public @Nullable CommandError refuse(CommandSpec spec, Args args, ClientState client) {
    CommandError refusal = rules.refuse(spec, args, client);
    if (refusal != null || !spec.isRestricted()) {
      return refusal;
    }
    return restrict(
        spec,
        args,
        client,
        client.transaction.open ? AclLog.Context.MULTI : AclLog.Context.TOP_LEVEL);
  }

  @Override
  public @Nullable CommandError refuseQueued(CommandSpec spec, Args args, ClientState client) {
    CommandError refusal = rules.refuseQueued(spec, args, client);
    return refusal != null || !spec.isRestricted()
        ? refusal
        : restrict(spec, args, client, AclLog.Context.MULTI);
  }

  @Override
  public @Nullable CommandError refuseInScript(CommandSpec spec, Args args, ClientState client) {
    CommandError refusal = rules.refuseInScript(spec, args, client);
    return refusal != null || !spec.isRestricted()
        ? refusal
        : restrict(spec, args, client, AclLog.Context.SCRIPT);
  }

  @Override
  public boolean permits(CommandSpec spec, Args args, ClientState client) {
    return rules.permits(spec, args, client)
        && (!spec.isRestricted() || reason(spec, args, client) == null);
  }

  private @Nullable String reason(CommandSpec spec, Args args, ClientState client) {
    return client.account != null && client.account.isRestricted()
        ? explain(users, client.account.name(), spec, args)
        : null;
  }

  private @Nullable CommandError restrict(
      CommandSpec spec, Args args, ClientState client, AclLog.Context context) {
    String reason = reason(spec, args, client);
    if (reason == null) {
      return null;
    }
    users.log().add(Verdict.COMMAND, context, spec.fullName(), String.valueOf(client.user), client);
    users.audit().commandRefused(client, context, spec, "managed-cluster");
    return new CommandError("NOPERM", reason);
  }
}
