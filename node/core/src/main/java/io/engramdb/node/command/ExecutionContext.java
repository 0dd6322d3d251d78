package io.engramdb.node.command;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What a handler sees of the world. */
public interface ExecutionContext extends ScriptContext {

  @Override
  Keyspaces keyspaces();

  /** The database that the client has selected. */
  Keyspace db();

  /** Shard time of this turn, Unix milliseconds. The same for everything in a transaction. */
  long nowMs();

  /** The random source; what depends on it must be recorded as its result. */
  RandomGenerator random();

  @Override
  ClientState client();

  /** Keeps the client from caching the reply to this read, whose key is the first argument. */
  default void preventCaching(Args args) {
    TrackingState tracking = client().tracking;
    if (tracking != null) {
      tracking.untrackable = args.bytes(1);
    }
  }

  /** Whether cluster mode restricts which keys the client's command may reach. */
  @Override
  default boolean hasClusterLimits() {
    return client().database == 0 && seesOneShard();
  }

  /** Whether a command on one key may create another; see {@link CreatedKeys}. */
  default boolean mayCreate(byte[] named, byte[] other) {
    return !hasClusterLimits()
        || db().slotOf(named, 0, named.length) == db().slotOf(other, 0, other.length);
  }

  @Override
  default boolean offersDatabases() {
    return keyspaces().features().current().supportsClusterDatabases() && operations() == null;
  }

  /** Whether the client sees only this shard's part of a cluster. */
  default boolean seesOneShard() {
    if (!keyspaces().hasSlots()) {
      return false;
    }
    EndpointScope scope = client().viaEndpoint ? scripts().endpointScope() : null;
    return scope == null || !scope.hasAllSlots();
  }

  /** See {@link ServerIdentity#hasRedis8Fields}. */
  default boolean hasRedis8Fields() {
    return client().identity.get().hasRedis8Fields(keyspaces().features().current());
  }

  EffectRecorder effects();

  /** Null unless a client's command runs in an active-active region. */
  default @Nullable OperationRecorder operations() {
    return null;
  }

  /**
   * Whether the command is a region's operation. It counts as {@link #replaying}, so no limit
   * refuses it, but it runs at its stamp's time, meets expired keys and may record effects.
   */
  default boolean runsOperation() {
    return false;
  }

  /** Grants the memory for large results and temporaries. */
  @Override
  CommandMemory memory();

  /**
   * Changes something that is replicated but is no key: the command has recorded the effect, and
   * the change is made when that is committed, before the reply leaves; never if it is lost. The
   * client's next commands wait until then. In a replay the change is made at once, by the handler.
   */
  default void whenCommitted(Runnable change) {
    throw new IllegalStateException("nothing commits here");
  }

  /** The catalog; null on a node that belongs to no cluster. */
  default @Nullable CatalogPort catalog() {
    return null;
  }

  /** Whether users and cluster-wide parameters must be changed by {@link #changeCatalog}. */
  default boolean usesCatalog() {
    CatalogPort catalog = catalog();
    return catalog != null && catalog.handlesChanges();
  }

  /**
   * Submits a change once the command or transaction has ended. The handler writes nothing: the
   * catalog's reply is inserted at the writer's current position, and the client waits until then.
   */
  default void changeCatalog(CatalogChange change, ReplyWriter reply) {
    throw new IllegalStateException("there is no catalog here");
  }

  /** Whether committed effects are executed again, with nobody to answer. */
  boolean replaying();

  /** Whether the command has already run on a replication source or the source of a slot move. */
  default boolean fromSource() {
    return false;
  }

  /** Whether a primary has accepted the command already, so that configured limits do not apply. */
  default boolean isReplicated() {
    return replaying() || fromSource();
  }

  /** Whether what has expired stays until a command removes it: somebody else says when. */
  default boolean keepsExpired() {
    return replaying();
  }

  /** Whether a command that sets this expiry time must delete its key or field instead. */
  default boolean expiresAtOnce(long expireAtMs) {
    return expireAtMs <= nowMs()
        && !keepsExpired()
        && (expireAtMs <= 0 || !keyspaces().expiryHolds().isHeldBy(client().id));
  }

  /**
   * Gives the reply later: the handler writes nothing now, and the client's next commands wait. Not
   * possible inside a transaction or script, where {@link #mayDefer} is false.
   */
  void defer(DeferredReply deferred);

  /** Whether {@link #defer} is possible here; not for a command that is executed again. */
  boolean mayDefer();

  /** Whether {@link #block} is possible here; if not, act as if the time was up. */
  boolean mayBlock();

  /**
   * Lets the client wait for keys: the handler has found nothing, changed nothing and written
   * nothing. The client's next commands wait, too.
   */
  void block(KeyWait wait);

  /** Whether a script has called the command. */
  default boolean inScript() {
    return false;
  }

  /** For commands that run scripts. */
  @Override
  default ScriptPort scripts() {
    throw new IllegalStateException("no scripts run here");
  }

  /** The client's transactions. */
  TransactionPort transactions();
}
