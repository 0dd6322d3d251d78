package io.engramdb.node.net;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.proxy.EndpointService;
import io.engramdb.node.proxy.ListedLog;
import io.engramdb.node.proxy.ReceiptLog;
import io.engramdb.node.proxy.RelayHost;
import io.engramdb.node.security.NodeTrust;
import io.engramdb.node.shard.InternalWrites;
import io.engramdb.node.shard.Shard;
import io.netty.channel.DefaultEventLoop;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** The endpoint of a {@link LocalServer}. It has no port: tests open its clients themselves. */
@NullMarked
public final class LocalEndpoint implements AutoCloseable {
  private final LocalServer server = new LocalServer();
  public final EndpointService service = onLoop(this::start);

  public LocalEndpoint() throws Exception {}

  private EndpointService start() {
    ClusterNode self = new ClusterNode("node", "127.0.0.1", "", server.port, 0, "a", true);
    ShardDescriptor shard =
        new ShardDescriptor("shard", SlotSet.ALL, List.of(self), self, true, 1, 0);
    ClusterView view = new ClusterView(self, List.of(shard), false, true, ClusterView.Endpoints.IP);
    RelayHost.Parts parts =
        new RelayHost.Parts(
            server.shard(),
            new InternalWrites(server.shard()).scheduler(),
            server.sessions(),
            server.users,
            server.hub(),
            _ -> {},
            () -> view,
            new NodeTrust(self.id(), ""),
            () -> false,
            new ReceiptLog.Parts(
                new ListedLog(List.of()),
                () -> 0,
                () -> 0,
                () -> null,
                _ -> {},
                Runnable::run,
                () -> false,
                false));
    LinkDialer neverDials =
        new LinkDialer(
            server.server,
            new DefaultEventLoop(),
            server.sessions().pages(),
            () -> null,
            _ -> new CompletableFuture<>());
    return new EndpointService(
        new RelayHost(parts), neverDials, _ -> {}, _ -> false, false, () -> 10_000, _ -> false);
  }

  public <T> T onLoop(Callable<T> task) throws Exception {
    return server.onLoop(task);
  }

  /** Call it on the loop. */
  public void enableKeyspaceEvents() {
    server.hub().configureEvents("KA");
  }

  public Shard shard() {
    return server.shard();
  }

  public boolean hasSession(long clientId) throws Exception {
    return onLoop(() -> server.sessions().find(clientId) != null);
  }

  @Override
  public void close() throws Exception {
    server.close();
  }
}
