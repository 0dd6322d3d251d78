package io.engramdb.node.security;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Excerpt;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ExecutionContext;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks a command that reaches all keys with certain prefixes. One selector of the user must allow
 * the command and, for each prefix, have a pattern that matches every such key. Shard thread only.
 */
@NullMarked
public final class PrefixCheck {

  /** What the command does with the keys. */
  public enum Access {
    READ(KeyRule.READ),
    WRITE(KeyRule.WRITE);

    private final int bits;

    Access(int bits) {
      this.bits = bits;
    }
  }

  private PrefixCheck() {}

  /**
   * Checks the running command.
   *
   * @param prefixes not empty
   * @throws CommandError after adding the refusal to the ACL log
   */
  public static void require(
      ExecutionContext context, Args args, List<Bytes> prefixes, Access access) {
    AclLog.Context where = context.mayDefer() ? AclLog.Context.TOP_LEVEL : AclLog.Context.MULTI;
    require(
        context.client(),
        context.inScript() ? AclLog.Context.SCRIPT : where,
        args,
        prefixes,
        access);
  }

  /** The same for a command that continues after its handler has returned. */
  public static void require(
      ClientState client, AclLog.Context where, Args args, List<Bytes> prefixes, Access access) {
    if (client.account instanceof UserAccount account && !account.unlimited()) {
      Bytes denied = findDenied(account.registry(), account.name(), args, prefixes, access);
      if (denied != null) {
        throw refuse(client, where, denied);
      }
    }
  }

  /** Returns a prefix that this node denies to the user, or null. An unknown user has none. */
  public static @Nullable Bytes findDenied(
      UserRegistry users, String userName, Args args, List<Bytes> prefixes, Access access) {
    User user = users.find(userName);
    if (user != null && user.unlimited()) {
      return null;
    }
    Bytes denied = prefixes.getFirst();
    CommandSpec spec = users.rules().table().resolve(args);
    if (user == null || spec == null) {
      return denied;
    }
    RightsJudge judge = new RightsJudge();
    for (Selector selector : user.selectors()) {
      // Indexes cover database 0 alone.
      if (selector.allowsDatabase(0) && judge.judge(selector, spec, args, 0) == Verdict.ALLOWED) {
        denied = firstUncovered(selector, prefixes, access);
        if (denied == null) {
          break;
        }
      }
    }
    return denied;
  }

  /** Adds the refusal of a prefix to the ACL log, and returns the error for the client. */
  public static CommandError refuse(ClientState client, AclLog.Context where, Bytes prefix) {
    if (client.account instanceof UserAccount account) {
      String keys = Excerpt.of(prefix.array(), 0, prefix.length()) + '*';
      account.registry().log().add(Verdict.KEY, where, keys, account.name(), client);
      account
          .registry()
          .audit()
          .commandRefused(client, where, client.lastCommand, Verdict.KEY.wireName());
    }
    return new CommandError("NOPERM", "No permissions to access a key");
  }

  private static @Nullable Bytes firstUncovered(
      Selector selector, List<Bytes> prefixes, Access access) {
    for (Bytes prefix : prefixes) {
      if (!selector.everyKey()
          && selector.keys().stream().noneMatch(rule -> covers(rule, prefix, access))) {
        return prefix;
      }
    }
    return null;
  }

  private static boolean covers(KeyRule rule, Bytes prefix, Access access) {
    return rule.allows(access.bits) && rule.glob().matchesAllWithPrefix(prefix.array());
  }
}
