package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.Subscriptions.Kind;
import io.engramdb.node.command.TrackingState;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.security.User;
import io.engramdb.node.session.Session;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives a session the state that its client has built up on another primary. Permissions are those
 * of this shard: a client whose user or channels are gone is disconnected.
 */
final class SessionRestorer {
  private static final long REDIRECT_POLL_MS = 20;
  private static final int REDIRECT_POLLS = 100;

  private final RelayHost.Parts parts;
  private final MessageHub hub;
  private final Session session;
  private final ClientState client;
  private boolean invalidating;

  SessionRestorer(RelayHost.Parts parts, Session session) {
    this.parts = parts;
    this.session = session;
    hub = parts.hub();
    client = session.state();
  }

  void install(byte[] settings) {
    ClientState wanted = new ClientState(client.id, client.address, client.localAddress, 0);
    ClientSettings.decode(settings, wanted);
    User user = parts.users().find(requireNonNull(wanted.user));
    if (user == null || wanted.database >= parts.shard().keyspaces().count()) {
      session.kill();
      return;
    }
    if (wanted.monitoring) {
      hub.monitor(session);
    } else if (client.monitoring) {
      hub.forget(session);
    }
    track(wanted.tracking);
    TrackingState registered = client.tracking;
    parts.users().become(client, user);
    ClientSettings.decode(settings, client);
    client.tracking = registered;
  }

  private void track(@Nullable TrackingState wanted) {
    if (wanted == null || (client.tracking != null && client.tracking.broadcast)) {
      hub.untrack(session);
    }
    if (wanted != null) {
      List<Bytes> prefixes = List.copyOf(wanted.prefixes);
      wanted.prefixes.clear();
      hub.track(session, wanted, prefixes);
    }
  }

  void apply(SubscriptionChange change) {
    User user = parts.users().find(requireNonNull(client.user));
    if (!change.added()) {
      hub.unsubscribe(session, change.kind(), change.name());
    } else if (user != null
        && user.mayUseChannel(change.name().array(), change.kind() == Kind.PATTERN)) {
      hub.subscribe(session, change.kind(), change.name());
    } else {
      session.kill();
    }
  }

  /** Sends the invalidation once the receiving client has reconnected too. */
  void invalidateCache() {
    if (!invalidating) {
      pollRedirect(REDIRECT_POLLS);
    }
  }

  private void pollRedirect(int pollsLeft) {
    invalidating = true;
    parts
        .scheduler()
        .schedule(
            () -> {
              invalidating = false;
              if (client.tracking == null) {
                return;
              }
              ConnectedClient target = parts.sessions().find(client.tracking.redirect);
              boolean listens =
                  target != null
                      && (target.state().protocol == 3 || target.state().subscriptions.any());
              if (listens || pollsLeft == 0) {
                hub.invalidateCache(session);
              } else {
                pollRedirect(pollsLeft - 1);
              }
            },
            REDIRECT_POLL_MS);
  }
}
