package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.Durability;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.security.AclCheck;
import io.engramdb.node.security.User;
import io.engramdb.node.security.UserAccount;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Checks what a control would do against the ACL, as if the link's user had sent the command. */
@NullMarked
record LinkPermissions(RelayHost.Parts parts, ClientState client) {
  boolean allow(String... words) {
    return allow(Args.of(words), client.database);
  }

  /**
   * A renamed command counts as forbidden, because the link has not shown that it knows the name.
   */
  boolean allow(Args request, int database) {
    CommandSpec spec = parts.shard().executor().resolve(request);
    if (spec == null || !spec.acceptsWords(request.count()) || parts.users().needsLogin(client)) {
      return false;
    }
    User user = ((UserAccount) requireNonNull(client.account)).user();
    return new AclCheck(parts.users()).explain(user, spec, request, database) == null;
  }

  boolean allow(SubscriptionChange change) {
    String command =
        switch (change.kind()) {
          case CHANNEL -> "SUBSCRIBE";
          case PATTERN -> "PSUBSCRIBE";
          case SHARD_CHANNEL -> "SSUBSCRIBE";
        };
    return !change.added() || allow(Args.of(Words.of(command), change.name().array()), 0);
  }

  boolean allowScripts() {
    return allow("EVAL", "", "0") || allow("EVAL_RO", "", "0") || allow("SCRIPT", "LOAD", "");
  }

  /** For the databases and keys of a {@link Control#SPANS}. */
  boolean allowWatches(Args control) {
    if ((control.count() - Control.FIRST) % 2 != 0) {
      return false;
    }
    for (int i = Control.FIRST; i < control.count(); i += 2) {
      long database = control.longAt(i);
      if (!allowDatabase(database)
          || !allow(Args.of(Words.of("WATCH"), control.copy(i + 1)), (int) database)) {
        return false;
      }
    }
    return true;
  }

  /** RESET, which every user may send, selects database 0. */
  private boolean allowDatabase(long database) {
    if (database == 0 || database == client.database) {
      return true;
    }
    Keyspaces keyspaces = parts.shard().keyspaces();
    boolean onlyFirst = keyspaces.hasSlots() && parts.shard().recordsOperations();
    return database > 0
        && database < keyspaces.count()
        && !onlyFirst
        && allow("SELECT", Long.toString(database));
  }

  /**
   * Returns the settings with the session's own login, and without the labels and hints that its
   * user cannot set. Returns null if the user cannot make a change on which requests rely.
   */
  byte @Nullable [] restrict(byte[] settings) {
    ClientState wanted = new ClientState(client.id, client.address, client.localAddress, 0);
    ClientSettings.decode(settings, wanted);
    wanted.user = client.user;
    wanted.authenticated = client.authenticated;
    wanted.loginExpiresMs = client.loginExpiresMs;
    // HELLO sets the name and the protocol.
    boolean loggedIn = !parts.users().needsLogin(client);
    wanted.name = label(wanted.name, client.name, loggedIn);
    boolean setsInfo = allow("CLIENT", "SETINFO", "LIB-NAME", "");
    wanted.libraryName = label(wanted.libraryName, client.libraryName, setsInfo);
    wanted.libraryVersion = label(wanted.libraryVersion, client.libraryVersion, setsInfo);
    wanted.noTouch &= client.noTouch || allow("CLIENT", "NO-TOUCH", "ON");
    wanted.noEvict &= client.noEvict || allow("CLIENT", "NO-EVICT", "ON");
    wanted.linearizable &= client.linearizable || allow("CLIENT", "CONSISTENCY", "LINEARIZABLE");
    if (wanted.durability == Durability.ASYNC
        && client.durability != Durability.ASYNC
        && !allow("CLIENT", "DURABILITY", "ASYNC")) {
      wanted.durability = Durability.SYNC;
    }
    boolean allowed =
        (wanted.protocol == 2 || (wanted.protocol == 3 && loggedIn))
            && allowDatabase(wanted.database)
            && (!wanted.monitoring || client.monitoring || allow("MONITOR"))
            && (wanted.tracking == null
                || ClientSettings.haveSameTracking(wanted, client)
                || allow("CLIENT", "TRACKING", "ON"));
    return allowed ? ClientSettings.encode(wanted) : null;
  }

  private static Bytes label(Bytes wanted, Bytes present, boolean allowed) {
    for (byte each : wanted.array()) {
      if (each < '!' || each > '~') {
        return present;
      }
    }
    return allowed || wanted.length() == 0 ? wanted : present;
  }
}
