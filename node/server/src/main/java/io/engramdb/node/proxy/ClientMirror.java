package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.ClientState.ReplyMode;
import io.engramdb.node.command.MaintenanceNotices;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.command.Subscriptions.Kind;
import io.engramdb.node.net.Link;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The endpoint's copy of a client's connection state, from which it restores sessions. */
final class ClientMirror {
  private static final Bytes INVALIDATIONS = Bytes.utf8("__redis__:invalidate");

  final ClientState state;

  /** Null on a node's endpoint, whose links need no login. */
  final @Nullable ClientLogin login;

  /** Whether the client needs a session on every shard. */
  boolean listens;

  /** Whether the client receives a replication stream, which cannot move to another primary. */
  boolean replicates;

  /** CLIENT CACHING applies to the next command or transaction. */
  boolean caching;

  MaintenanceNotices notices = MaintenanceNotices.OFF;

  /** Null until the first primary has greeted the client. */
  private byte @Nullable [] settings;

  /** Whether a request may have written to shards on which the client has not run it. */
  boolean crossedShards;

  ClientMirror(ClientState state, @Nullable ClientLogin login) {
    this.login = login;
    this.state = state;
  }

  void update(byte[] newSettings) {
    ClientSettings.decode(newSettings, state);
    // Encoded again, because a primary of an earlier release drops the fields that it lacks.
    settings = ClientSettings.encode(state);
    caching &= state.tracking != null;
    if (login != null) {
      login.followState();
    }
  }

  /** The id that the primaries know the client by. */
  long clientId() {
    return login == null ? state.id : login.clientId;
  }

  /** Returns the control that installs settings. */
  Args control(byte[] wanted) {
    return login == null
        ? Control.SETTINGS.with(wanted)
        : login.credentials.appendTo(Control.SETTINGS, wanted);
  }

  void update(SubscriptionChange change) {
    if (change.added()) {
      state.subscriptions.add(change.kind(), change.name());
    } else {
      state.subscriptions.remove(change.kind(), change.name());
    }
  }

  /** Applies the state that the endpoint owns, after a primary has accepted the command. */
  void succeeded(Operation operation) {
    if (login != null) {
      login.changedBy(operation);
    }
    if (operation.policy == Policy.RESET) {
      notices = MaintenanceNotices.OFF;
    } else if (operation.spec != null && MaintenanceNotices.isChosenBy(operation.spec)) {
      notices = MaintenanceNotices.parse(operation.args);
    }
    if (operation.policy == Policy.CACHING) {
      caching = true;
    } else if (operation.policy == Policy.RESET && state.replyMode == ReplyMode.OFF) {
      state.replyMode = ReplyMode.ON;
      operation.silent = false;
    } else if (operation.policy == Policy.REPLY_MODE) {
      operation.silent = !operation.args.is(2, "ON");
      if (!operation.silent) {
        state.replyMode = ReplyMode.ON;
      } else if (state.replyMode != ReplyMode.OFF) {
        state.replyMode = operation.args.is(2, "OFF") ? ReplyMode.OFF : ReplyMode.SKIPPING;
      }
    }
  }

  /** Brings a new session, which has the given settings, up to date. */
  void restore(Link link, byte[] initial) {
    if (settings == null) {
      update(initial);
    } else if (!Arrays.equals(settings, initial)) {
      link.send(control(settings));
    }
    for (Kind kind : Kind.values()) {
      for (Bytes name : state.subscriptions.of(kind)) {
        link.send(Control.SUBSCRIPTION.with(new SubscriptionChange(kind, name, true).encode()));
      }
    }
  }

  boolean awaitsMessages() {
    return state.subscriptions.any() || state.monitoring || replicates;
  }

  /** Returns the message that empties the client's cache, or null if it receives none. */
  byte @Nullable [] cacheFlush() {
    boolean subscribed = state.subscriptions.of(Kind.CHANNEL).contains(INVALIDATIONS);
    if (state.protocol == 2) {
      return subscribed
          ? Words.of("*3\r\n$7\r\nmessage\r\n$20\r\n" + INVALIDATIONS + "\r\n*-1\r\n")
          : null;
    }
    boolean tracks = state.tracking != null && state.tracking.redirect == 0;
    return subscribed || tracks ? Words.of(">2\r\n$10\r\ninvalidate\r\n_\r\n") : null;
  }

  long heapBytes() {
    return state.subscriptions.heapBytes() + (settings == null ? 0 : 2L * settings.length);
  }
}
