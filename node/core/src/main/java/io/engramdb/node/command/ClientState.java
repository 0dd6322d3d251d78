package io.engramdb.node.command;

import io.engramdb.node.base.Bytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What commands know and change of a client: plain data. One per connection, shard thread only. */
public final class ClientState {

  /** What CLIENT REPLY has set. */
  public enum ReplyMode {
    ON,
    OFF,
    /** Silent for the next command, then on again. */
    SKIP_NEXT,
    /** Silent for the command that runs. */
    SKIPPING
  }

  public final long id;

  /** Address of the client and of our side, {@code ip:port}, or {@code /path:0}. */
  public final String address;

  public final String localAddress;

  /** The address that {@code engram endpoint} states for its client; unverified. Else empty. */
  public String forwardedFor = "";

  /** Shard time when the connection was made, milliseconds. */
  public long createdMs;

  public int database;
  public int protocol = 2;

  /** Name of the user, once authenticated. */
  public @Nullable String user;

  /** Rights of {@link #user}; null for who needs none, because nobody else asks through it. */
  public @Nullable Account account;

  /** The commit of what ran last changes rights or the like: nothing runs before it. */
  public boolean settling;

  /** Whether commands other than AUTH, HELLO, QUIT and RESET are allowed. */
  public boolean authenticated;

  /** Shard time at which the connection closes unless it logs in again. */
  public long loginExpiresMs = Long.MAX_VALUE;

  /** Connected to the {@code sentinel-port}, which serves discovery only. */
  public boolean onSentinelPort;

  /** What the server tells this client of itself; it can change while the client is connected. */
  public Supplier<ServerIdentity> identity = () -> ServerIdentity.REDIS_7_2;

  public Bytes name = Bytes.EMPTY;
  public Bytes libraryName = Bytes.EMPTY;
  public Bytes libraryVersion = Bytes.EMPTY;

  /** READONLY was sent: reads on a replica are served. */
  public boolean readOnlyAllowed;

  /** CLIENT CONSISTENCY LINEARIZABLE was sent. */
  public boolean linearizable;

  public Durability durability = Durability.DEFAULT;

  public final RequestState request = new RequestState();

  /** CLIENT CAPA REDIRECT was sent; RESET does not undo it. */
  public boolean followsRedirects;

  /** CLIENT CAPA DATABASES was sent; RESET does not undo it. */
  public boolean knowsDatabaseSlots;

  /** ASKING was sent: holds for one command. */
  public boolean asking;

  /** The client is connected to an endpoint, and sees a standalone server. */
  public boolean viaEndpoint;

  /** Null unless its endpoint relies on receipts. It does not change during a request. */
  public @Nullable ReceiptWriter receipts;

  /** Its session on another shard delivers published messages. */
  public boolean ignoresPublished;

  public boolean noTouch;
  public boolean noEvict;
  public ReplyMode replyMode = ReplyMode.ON;

  /** The connection closes when all replies so far have left. */
  public boolean closeAfterReply;

  /** Shard time of the last command, milliseconds. */
  public long lastCommandMs;

  /** Full name of the last command, for CLIENT LIST. */
  public @Nullable CommandSpec lastCommand;

  /** Commands since the connection was made. */
  public long commandCount;

  /** What the client hears of without asking. */
  public final Subscriptions subscriptions = new Subscriptions();

  /** MONITOR was sent: it sees every command. */
  public boolean monitoring;

  /** How it hears of keys that it has cached; null if it does not. */
  public @Nullable TrackingState tracking;

  /** What it has said of itself as a replica of another make; null if nothing. */
  public @Nullable ReplicaState replica;

  /** The open transaction and the watched keys. */
  public final TransactionState transaction = new TransactionState();

  /** Highest record that this client's writes have gone into; what WAIT waits for. */
  public long lastWriteSequence;

  /** Epoch of {@link #lastWriteSequence}. */
  public long lastWriteEpoch;

  /**
   * Whether the reply of the command that has just run is not sent; moves {@link #replyMode} on.
   */
  public boolean silencesReply() {
    switch (replyMode) {
      case ON -> {
        return false;
      }
      case SKIP_NEXT -> replyMode = ReplyMode.SKIPPING;
      case SKIPPING -> replyMode = ReplyMode.ON;
      default -> {
        // OFF stays.
      }
    }
    return true;
  }

  public ClientState(long id, String address, String localAddress, long createdMs) {
    this.id = id;
    this.address = address;
    this.localAddress = localAddress;
    this.createdMs = createdMs;
    this.lastCommandMs = createdMs;
  }

  /** Whether it may use other databases than 0 in cluster mode, which cluster clients misroute. */
  public boolean mayUseClusterDatabases() {
    return viaEndpoint || knowsDatabaseSlots;
  }

  /** Whether a replica serves the current request if it only reads. */
  public boolean readsOnReplica() {
    return readOnlyAllowed || request.inLinearizableRead;
  }

  /** Whether replies may leave before the commit. */
  public boolean isAsync() {
    return durability == Durability.DEFAULT
        ? account != null && account.isAsyncByDefault()
        : durability == Durability.ASYNC;
  }

  /** Whether this is an application in a managed cluster. */
  public boolean isRestricted() {
    return account != null && account.isRestricted();
  }

  /** Whether neither an application nor a configured limit may end or pause this connection. */
  public boolean isProtected() {
    return authenticated && account != null && account.isProtected();
  }

  /** Whether it is connected by a Unix socket, whose address is its path. */
  public boolean overUnixSocket() {
    return address.startsWith("/");
  }

  /** Whether it is a replica of another make that is told every change. */
  public boolean isReplica() {
    ReplicaState said = replica;
    return said != null && said.attached;
  }

  /** Keeps the ages and the rest of a token login when the shard's clock jumps. */
  public void shiftTimes(long deltaMs) {
    createdMs += deltaMs;
    lastCommandMs += deltaMs;
    if (loginExpiresMs != Long.MAX_VALUE) {
      loginExpiresMs += deltaMs;
    }
  }
}
