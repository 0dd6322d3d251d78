package io.engramdb.node.security;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import org.jspecify.annotations.Nullable;

/**
 * Logs in another shard that imports slots. It presents a {@link NodeTrust} token and gets an
 * account outside the ACL, so no change of users or passwords can stop a move. Shard thread only.
 */
public final class ImporterLogin {
  /** The user name for AUTH. The name of an ACL user cannot contain a space. */
  public static final String NAME = "slot import";

  /** The error code for a token whose announcement has not arrived. */
  public static final String UNKNOWN_TOKEN = "TRYAGAIN";

  private static final String LISTED_NAME = "(slot-import)";
  private static final String RULES =
      "on resetchannels +ping +info +replconf +psync +cluster|migration";

  private final UserRegistry users;
  private @Nullable NodeTrust trust;

  ImporterLogin(UserRegistry users) {
    this.users = users;
  }

  /** Call before the first client connects. */
  public void enable(NodeTrust nodes) {
    trust = nodes;
  }

  /** Returns false if the login is not an importer's, and throws if the token is unknown. */
  public boolean logIn(ClientState client, String name, Args args, int tokenIndex) {
    if (trust == null || !name.equals(NAME)) {
      return false;
    }
    if (!trust.accepts(args.copy(tokenIndex))) {
      users.audit().loginRefused(client, LISTED_NAME, "token", "wrong-token");
      throw new CommandError(UNKNOWN_TOKEN, "No node of this cluster has announced the token");
    }
    client.user = LISTED_NAME;
    client.account = new UserAccount(users, users.rules().parseLogged(LISTED_NAME, RULES), true);
    client.authenticated = true;
    users.audit().loggedIn(client, LISTED_NAME, "token");
    return true;
  }
}
