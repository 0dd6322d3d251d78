package io.engramdb.node.security;

import io.engramdb.node.base.Excerpt;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The keys that a command without key arguments may show to a client. Shard thread only. */
@NullMarked
public final class ReadableKeys {
  private ReadableKeys() {}

  /**
   * Returns the read patterns of those selectors of the client's user that allow the request.
   *
   * @throws CommandError NOPERM if none allows it any more
   */
  public static List<byte[]> patterns(ClientState client, Args request) {
    List<byte[]> everyKey = List.of(new byte[] {'*'});
    if (!(client.account instanceof UserAccount account) || account.unlimited()) {
      return everyKey;
    }
    CommandSpec spec = account.registry().rules().table().resolve(request);
    RightsJudge judge = new RightsJudge();
    List<byte[]> patterns = new ArrayList<>();
    boolean allowed = false;
    for (Selector selector : account.user().selectors()) {
      if (spec == null
          || judge.judge(selector, spec, request, client.database) != Verdict.ALLOWED) {
        continue;
      }
      allowed = true;
      if (selector.readsEveryKey()) {
        return everyKey;
      }
      for (KeyRule rule : selector.keys()) {
        if (rule.allows(KeyRule.READ)) {
          patterns.add(rule.pattern().getBytes(StandardCharsets.ISO_8859_1));
        }
      }
    }
    if (!allowed) {
      throw new CommandError(
          "NOPERM", "User " + account.name() + " has lost the permission to run this command");
    }
    return Collections.unmodifiableList(patterns);
  }

  /** Adds the refusal of a key to the ACL log, and returns the error, which does not name it. */
  public static CommandError refuse(ClientState client, byte[] key) {
    if (client.account instanceof UserAccount account) {
      String name = Excerpt.of(key, 0, key.length);
      AclLog.Context where = AclLog.Context.TOP_LEVEL;
      account.registry().log().add(Verdict.KEY, where, name, account.name(), client);
      account
          .registry()
          .audit()
          .commandRefused(client, where, client.lastCommand, Verdict.KEY.wireName());
    }
    return new CommandError("NOPERM", "No permissions to access a key");
  }
}
