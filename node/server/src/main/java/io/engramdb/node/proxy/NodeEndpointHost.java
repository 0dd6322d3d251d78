package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.net.Link;
import io.engramdb.node.security.AclCheck;
import io.engramdb.node.security.User;
import io.engramdb.node.session.Connection;
import io.engramdb.node.shard.CommandExecutor;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Hosts the endpoint of a node, on its shard's thread.
 *
 * @param broadcast sends a peer message to all other data nodes
 */
@NullMarked
record NodeEndpointHost(
    RelayHost relays,
    Link.Dialer dialer,
    Consumer<byte[]> broadcast,
    Predicate<Args> sharedParameters,
    boolean clusterMode,
    LongSupplier timeout,
    Predicate<String> flags,
    CommandExecutor executor,
    AclCheck acl)
    implements EndpointHost {

  private Shard shard() {
    return relays.parts.shard();
  }

  @Override
  public ShardScheduler scheduler() {
    return relays.parts.scheduler();
  }

  @Override
  public ReplyPages pages() {
    return relays.parts.sessions().pages();
  }

  @Override
  public MemoryBudget budget() {
    return shard().memory().budget();
  }

  @Override
  public @Nullable SidecarMemory sidecarMemory() {
    return null;
  }

  @Override
  public NodeMetrics metrics() {
    return shard().metrics();
  }

  @Override
  public @Nullable CommandSpec resolve(Args args) {
    return executor.resolve(args);
  }

  @Override
  public @Nullable ChunkPool chunksForNextWord(Args incomplete) {
    return executor.chunksForNextWord(incomplete);
  }

  @Override
  public List<Route> routes() {
    ClusterView view = relays.parts.view().get();
    return view.shards().stream().map(shard -> Route.of(view, shard, clusterMode)).toList();
  }

  @Override
  public SlotSet ownSlots() {
    return shard().keyspaces().ownedSlots();
  }

  @Override
  public long timeoutMs() {
    return timeout.getAsLong();
  }

  @Override
  public boolean flag(String name) {
    return flags.test(name);
  }

  @Override
  public boolean isLoading() {
    return isLoading(shard());
  }

  static boolean isLoading(Shard shard) {
    CatalogPort catalog = shard.services().catalog();
    return shard.state() == ShardState.LOADING
        || shard.state() == ShardState.CATCHING_UP
        || (catalog != null && (catalog.awaitsFirstCopy() || catalog.awaitsFeatureVersion()));
  }

  @Override
  public boolean runsTransactionsAcrossShards() {
    SpanningPort port = shard().services().spanning();
    return port != null && port.isAvailable();
  }

  @Override
  public boolean supportsExtendedTransactions() {
    return shard().keyspaces().features().current().supportsExtendedTransactions();
  }

  @Override
  public boolean isRegion() {
    return shard().recordsOperations();
  }

  @Override
  public boolean configuresAllShards(Args request) {
    return sharedParameters.test(request);
  }

  @Override
  public @Nullable Bytes storedScript(Bytes hash) {
    return shard().keyspaces().scripts().all().get(hash);
  }

  @Override
  public boolean isOpen() {
    return relays.parts.users().isOpen();
  }

  @Override
  public boolean permits(ClientState client, CommandSpec spec, Args args) {
    User user =
        relays.parts.users().find(Objects.requireNonNullElse(client.user, User.DEFAULT_NAME));
    return user == null
        || user.unlimited()
        || acl.explain(user, spec, args, client.database) == null;
  }

  @Override
  public @Nullable ClientLogin newLogin(ClientState client) {
    return null;
  }

  @Override
  public Link connect(Route.Node node, Link.Listener listener, Connection client) {
    return node.local()
        ? new LocalLink(listener, client, scheduler())
        : dialer.open(node.host(), node.port(), listener);
  }

  @Override
  public Args handshake(Route.Node node, ClientMirror client) {
    ClientState state = client.state;
    return Control.ATTACH.with(
        Words.of(state.id), Words.of(state.address), Words.of(state.localAddress), token(node));
  }

  @Override
  public void attach(Backend backend, ClientMirror client) {
    if (backend.link instanceof LocalLink local) {
      local.attach(relays, client.state);
    } else {
      backend.link.send(handshake(backend.node, client));
    }
  }

  /** Tells the node, over the log ports, to accept this endpoint's token. */
  @Override
  public void repeatHandshake(Backend backend, ClientMirror client, EndpointService endpoint) {
    backend.untrusted = false;
    if (endpoint.primaries.mayAnnounce(backend.node)) {
      broadcast.accept(relays.parts.trust().announcement(backend.node.id(), token(backend.node)));
    }
    attach(backend, client);
  }

  private byte[] token(Route.Node node) {
    return relays.parts.trust().tokenFor(node.id(), node.host(), node.port());
  }
}
