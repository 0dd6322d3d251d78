package io.engramdb.node.proxy;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.net.Link;
import io.engramdb.node.session.Connection;
import io.engramdb.node.shard.ShardScheduler;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The process around an endpoint: a node, or {@code engram endpoint}. Event loop only. */
@NullMarked
interface EndpointHost {
  ShardScheduler scheduler();

  ReplyPages pages();

  MemoryBudget budget();

  /** Null on a node. */
  @Nullable SidecarMemory sidecarMemory();

  NodeMetrics metrics();

  @Nullable CommandSpec resolve(Args args);

  @Nullable ChunkPool chunksForNextWord(Args incomplete);

  /** The shards as they are known now, the endpoint's own first. */
  List<Route> routes();

  /** The slots that are reached without a socket. */
  SlotSet ownSlots();

  boolean clusterMode();

  long timeoutMs();

  /** The value of a boolean directive. */
  boolean flag(String name);

  /** Whether the feature version and the parameters are still being loaded. */
  boolean isLoading();

  boolean runsTransactionsAcrossShards();

  boolean supportsExtendedTransactions();

  boolean isRegion();

  /** Whether a CONFIG SET must run on every primary. */
  boolean configuresAllShards(Args request);

  /** The text of a script from SCRIPT LOAD, if this process has it. */
  @Nullable Bytes storedScript(Bytes hash);

  /** Whether clients need no login. */
  boolean isOpen();

  /** False if the user is known to lack the permission. The primaries decide in any case. */
  boolean permits(ClientState client, CommandSpec spec, Args args);

  /**
   * Returns what carries a new client's login to the primaries; null if they trust this process.
   */
  @Nullable ClientLogin newLogin(ClientState client);

  Link connect(Route.Node node, Link.Listener listener, Connection client);

  /** The first request of a link to another process. */
  Args handshake(Route.Node node, ClientMirror client);

  /** Sends the handshake of a new link. */
  void attach(Backend backend, ClientMirror client);

  /**
   * Called at each tick after {@link Frame#UNTRUSTED}, until it clears {@link Backend#untrusted}.
   */
  void repeatHandshake(Backend backend, ClientMirror client, EndpointService endpoint);
}
