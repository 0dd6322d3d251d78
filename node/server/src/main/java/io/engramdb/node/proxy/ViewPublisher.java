package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.Sha256;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.session.Connection;
import io.engramdb.node.shard.Shard;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends the cluster's routes and parameters to the connections that have sent {@link
 * Control#WATCH}.
 */
@NullMarked
final class ViewPublisher {
  private static final long HEARTBEAT_MS = 500;
  private static final long POLL_MS = 20;

  private static final class Watcher {
    final Connection connection;
    final ClientState client;
    @Nullable SidecarView view;
    long sentNanos;

    Watcher(Connection connection, ClientState client) {
      this.connection = connection;
      this.client = client;
    }
  }

  private final RelayHost.Parts node;
  private final UntrustedLinks.Parts parts;
  private final Shard shard;
  private final Map<Long, Watcher> watchers = new LinkedHashMap<>();
  private byte @Nullable [] commands;
  private SidecarView view = SidecarView.NONE;
  private byte[] encodedView = {};
  private boolean polling;

  ViewPublisher(RelayHost.Parts node, UntrustedLinks.Parts parts) {
    this.node = node;
    this.parts = parts;
    shard = node.shard();
  }

  boolean includes(ClientState client) {
    return watchers.containsKey(client.id);
  }

  /** Whether this node has loaded the cluster's users, parameters and feature version. */
  boolean isCurrent() {
    return shard.state().showsData() && !NodeEndpointHost.isLoading(shard);
  }

  void add(Connection connection, ClientState client) {
    if (commands == null) {
      commands =
          SidecarCommands.encode(shard.executor().clientTable(), parts.routedParameters().get());
    }
    client.libraryName = Bytes.utf8("engram-endpoint");
    Frame.COMMANDS.sendTo(connection, commands);
    watchers.put(client.id, new Watcher(connection, client));
    if (!polling) {
      polling = true;
      node.scheduler().execute(this::poll);
    }
  }

  private void poll() {
    // A connection that runs commands may change its user.
    watchers
        .values()
        .removeIf(
            watcher ->
                node.sessions().find(watcher.client.id) == null || watcher.client.commandCount > 0);
    polling = !watchers.isEmpty();
    if (!polling) {
      return;
    }
    node.scheduler().schedule(this::poll, POLL_MS);
    if (isCurrent()) {
      SidecarView current = currentView();
      if (!current.equals(view)) {
        view = current;
        encodedView = current.encode();
      }
      watchers.values().forEach(this::send);
    }
  }

  @SuppressWarnings("ReferenceEquality") // The view is replaced only when it differs.
  private void send(Watcher watcher) {
    long nanos = node.scheduler().nanoTime();
    if (watcher.connection.isBacklogged()) {
      return;
    }
    if (watcher.view != view) {
      watcher.view = view;
      watcher.sentNanos = nanos;
      Frame.VIEW.sendTo(watcher.connection, encodedView);
    } else if (nanos - watcher.sentNanos >= TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_MS)) {
      watcher.sentNanos = nanos;
      Frame.HEARTBEAT.sendTo(watcher.connection);
    }
  }

  private SidecarView currentView() {
    ClusterView cluster = node.view().get();
    SpanningPort spanning = shard.services().spanning();
    Map<String, String> facts = new HashMap<>();
    SidecarView.PARAMETERS.forEach(name -> facts.put(name, parts.parameter().apply(name)));
    facts.put(SidecarView.NODE, cluster.self().id());
    facts.put(SidecarView.CLUSTER, Sha256.hex("view of " + parts.parameter().apply("cluster-id")));
    facts.put(
        SidecarView.FEATURE_VERSION,
        Integer.toString(shard.keyspaces().features().current().number()));
    facts.put(SidecarView.SPANS, yesOrNo(spanning != null && spanning.isAvailable()));
    facts.put(SidecarView.REGION, yesOrNo(shard.recordsOperations()));
    facts.put(SidecarView.EVENTS, yesOrNo(node.hub().publishesKeyspaceEvents()));
    facts.put(SidecarView.OPEN, yesOrNo(node.users().isOpen()));
    facts.put(SidecarView.PROTECTED, yesOrNo(node.localOnly().getAsBoolean()));
    return SidecarView.of(facts, cluster, "yes".equals(facts.get("cluster-enabled")));
  }

  private static String yesOrNo(boolean flag) {
    return flag ? "yes" : "no";
  }
}
