package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.TrackingState;
import io.engramdb.node.session.Connection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one client, at most one per shard. Keeps them connected and in the same state.
 */
final class Backends {
  /** How long a replaced primary may stay silent about the requests that it holds. */
  private static final long REPLACED_GRACE_MS = 1000;

  /**
   * The same if receipts settle them. A failure's silence has lasted longer when its successor is
   * known, whereas a primary that hands over answers within this time.
   */
  private static final long RECOVERABLE_SILENCE_MS = 200;

  private static final long MIN_SILENCE_MS = 3 * RelayHost.HEARTBEAT_MS;

  final List<Backend> all = new ArrayList<>(1);

  private final Dispatcher dispatcher;
  private final EndpointService endpoint;
  private final ClientMirror mirror;
  private final Connection connection;

  /** Shards whose session was lost and is not restored yet. */
  private final Set<String> interrupted = new HashSet<>(0);

  /** Every shard receives every published message, and this one delivers them. */
  private @Nullable String messageShard;

  /** The last operation that has subscribed. No message may precede its confirmation. */
  private @Nullable Operation subscribing;

  Backends(
      Dispatcher dispatcher, EndpointService endpoint, ClientMirror mirror, Connection connection) {
    this.dispatcher = dispatcher;
    this.endpoint = endpoint;
    this.mirror = mirror;
    this.connection = connection;
  }

  /** Returns the shard's backend, which may still be connecting; null if there can be none now. */
  @Nullable Backend to(Route route) {
    Route.Node primary = route.primary();
    for (int i = 0; i < all.size(); i++) {
      Backend backend = all.get(i);
      if (backend.route.shard().equals(route.shard())) {
        return primary == null || backend.replaced ? null : backend;
      }
    }
    if (primary == null || !endpoint.primaries.mayConnect(primary)) {
      return null;
    }
    Backend backend =
        new Backend(
            this,
            dispatcher,
            route,
            listener -> endpoint.host.connect(primary, listener, connection));
    backend.headStartEndMs = endpoint.primaries.headStartEndMs(route);
    all.add(backend);
    endpoint.host.attach(backend, mirror);
    return backend;
  }

  /** Whether the client has a link to the shard. */
  boolean reaches(Route route) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).route.shard().equals(route.shard())) {
        return true;
      }
    }
    return false;
  }

  /** Whether the request is unsent, and no link to its primary is ready or being opened. */
  boolean lacksLink(Request request) {
    Route route = request.route(endpoint.routes());
    return request.isUnsent()
        && (route == null
            || all.stream()
                .filter(each -> each.route.shard().equals(route.shard()))
                .filter(each -> each.end == null && !each.replaced)
                .noneMatch(each -> !each.attached || each.isReady()));
  }

  /** Returns the backend of the endpoint's own shard, if the client has one. */
  @Nullable Backend local() {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).node.local()) {
        return all.get(i);
      }
    }
    return null;
  }

  /** Opens the sessions that the client needs without a request. Returns whether all exist. */
  boolean connect(Routes routes) {
    Route source = routes.ofShard(messageShard);
    if ((source == null || !source.isLive()) && routes.anchor != null) {
      messageShard = routes.anchor.shard();
      all.forEach(this::assignMessages);
    }
    boolean complete = true;
    for (Route route : routes.all) {
      // The anchor has a session of every client, so that CLIENT LIST and CLIENT KILL see it.
      if (route.isLive()
          && (mirror.listens
              || route.equals(routes.anchor)
              || interrupted.contains(route.shard()))) {
        Backend backend = to(route);
        complete &= backend != null && backend.attached;
      }
    }
    return complete;
  }

  private void assignMessages(Backend backend) {
    boolean delivers = backend.route.shard().equals(messageShard);
    if (backend.attached && delivers != backend.deliversPublished) {
      backend.deliversPublished = delivers;
      backend.link.send(Control.DELIVER_PUBLISHED.with(Words.of(delivers)));
    }
  }

  void attached(Backend backend, byte[] initialSettings) {
    backend.attached = true;
    endpoint.primaries.reached(backend.node);
    if (subscribing != null) {
      backend.follow(subscribing);
    }
    mirror.restore(backend.link, initialSettings);
    loginReported(backend);
    assignMessages(backend);
    if (interrupted.remove(backend.route.shard())) {
      flushCache(backend);
      flushRedirectedCache(backend);
    }
  }

  private void flushRedirectedCache(Backend backend) {
    TrackingState tracking = mirror.state.tracking;
    if (tracking != null && tracking.redirect != 0) {
      backend.link.send(Control.INVALIDATE.with());
    }
  }

  /** No session tracks the keys in recovered replies, so the client must not cache them. */
  void recovered(Backend asked) {
    pushCacheFlush(asked);
    flushRedirectedCache(asked);
  }

  void settingsChanged(Backend source, byte[] settings) {
    mirror.update(settings);
    if (mirror.login != null) {
      mirror.login.changedBy(source.pending.getFirst().operation);
      loginReported(source);
    }
    forward(source, mirror.control(settings), mirror.state.monitoring);
  }

  void loginReported(Backend source) {
    if (mirror.login != null && source.login != null) {
      mirror.login.reported(source.login);
    }
  }

  /** Passes on a login that no primary has seen. With optional TLS, sessions may exist already. */
  void shareLogin() {
    share(ClientSettings.encode(mirror.state));
  }

  /** Installs settings that none of the present sessions has. */
  void share(byte[] settings) {
    mirror.update(settings);
    for (Backend backend : all) {
      if (backend.attached) {
        backend.link.send(mirror.control(settings));
      }
    }
  }

  void subscriptionChanged(Backend source, byte[] payload) {
    SubscriptionChange change = SubscriptionChange.decode(payload);
    mirror.update(change);
    forward(source, Control.SUBSCRIPTION.with(payload), change.added());
  }

  private void forward(Backend source, Args control, boolean subscribes) {
    Operation cause = source.pending.getFirst().operation;
    subscribing = subscribes ? cause : subscribing;
    for (Backend other : all) {
      if (other.attached && !other.equals(source)) {
        if (subscribes) {
          other.follow(cause);
        }
        other.link.send(control);
      }
    }
  }

  /** Marks the backends whose primary has changed. */
  void compare(Routes routes) {
    for (Backend backend : all) {
      Route route = routes.ofShard(backend.route.shard());
      boolean replaced = route == null || (route.isLive() && !backend.node.equals(route.primary()));
      if (replaced && !backend.replaced) {
        backend.replacedMs = endpoint.nowMs();
      } else if (!replaced) {
        backend.route = requireNonNull(route);
      }
      backend.replaced = replaced;
    }
  }

  /** Repeats handshakes, and ends the links to silent primaries. */
  void tick() {
    long now = endpoint.nowMs();
    for (Backend backend : all) {
      if (backend.untrusted) {
        endpoint.host.repeatHandshake(backend, mirror, endpoint);
      }
      boolean awaited =
          !backend.attached
              || !backend.pending.isEmpty()
              || backend.receiving != null
              || mirror.awaitsMessages()
              || mirror.state.tracking != null;
      if (!awaited || backend.paused || backend.node.local() || backend.awaitsItsTurn()) {
        backend.lastActiveMs = now;
      } else if (isOverdue(backend, now)) {
        for (Request request : backend.pending) {
          if (request.operation.waitingSinceMs == 0) {
            request.operation.waitingSinceMs = backend.lastActiveMs;
          }
        }
        backend.closed("the primary does not answer");
      } else if (backend.replaced) {
        endpoint.retrySoon(dispatcher.client);
      }
    }
  }

  private boolean isOverdue(Backend backend, long nowMs) {
    long silentMs = nowMs - backend.lastActiveMs;
    if (backend.replaced) {
      return Math.min(silentMs, nowMs - backend.replacedMs) > REPLACED_GRACE_MS
          || (silentMs > RECOVERABLE_SILENCE_MS && backend.isRecoverable());
    }
    Request oldest = backend.pending.peekFirst();
    return silentMs
        > Math.max(MIN_SILENCE_MS, oldest != null && oldest.optional ? 0 : endpoint.timeoutMs());
  }

  void remove(Backend backend) {
    Invariant.check(!backend.repliedEarly, "a client outlives its unconfirmed replies");
    all.remove(backend);
    backend.link.close();
    if (backend.attached) {
      interrupted.add(backend.route.shard());
      flushCache(backend);
    } else if (backend.end != Backend.End.KILLED || backend.route.slots().isEmpty()) {
      endpoint.primaries.failed(backend.node, backend.reason);
    }
  }

  /** Nothing tracks the client's keys between the loss of a session and its restoration. */
  private void flushCache(Backend backend) {
    if (!backend.route.slots().isEmpty()) {
      pushCacheFlush(backend);
    }
  }

  private void pushCacheFlush(Backend backend) {
    byte[] message = mirror.cacheFlush();
    if (message != null) {
      Operation push = dispatcher.order.addPush(backend.lastOutput);
      dispatcher.order.write(push, message);
      dispatcher.order.complete(push);
    }
  }

  void close() {
    for (Backend backend : all) {
      backend.end(Backend.End.LOST);
      backend.link.close();
    }
  }
}
