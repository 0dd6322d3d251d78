package io.engramdb.node.base;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * The memory ledger of a shard, and the source of every limit that depends on the heap size.
 *
 * <p>A fixed reserve of the heap belongs to the JVM, the collector and the replicated log. The rest
 * is the <em>capacity</em>, which all {@linkplain Use uses} share. A component reports memory that
 * outlives a command with {@link #charge} or {@link #track}, at its {@link HeapCost}. A running
 * command asks {@link CommandMemory} before it allocates.
 *
 * <p>Any thread may read the limits. Everything else belongs to the shard thread.
 */
public final class MemoryBudget {

  /** What memory is used for. */
  public enum Use {
    /** Keys, values, their tables, stored scripts and ACL users. */
    DATA(true),
    /** Space in the key arena that is unused or awaits cleaning. */
    ARENA_SPARE(true),
    /** Received requests that have not been executed. */
    REQUESTS(true),
    /** Per-client state: queued transactions, watched keys, subscriptions, tracked keys. */
    CLIENTS(true),
    /** Temporary results of the running command. */
    TEMPORARY(true),
    /** Effects that wait for their commit, or for the rest of their atomic batch. */
    EFFECTS(true),
    /** Replies and messages that have not been passed to a socket. */
    REPLIES(true),
    /** Buffers of tasks that write or read snapshots, and old values that only they keep alive. */
    SNAPSHOT(true),
    /** Direct buffers in sockets, bounded by {@link #socketLimitBytes}. */
    SOCKETS(false),
    /** Native memory of the Lua interpreter, bounded by {@link #luaLimitBytes}. */
    LUA(false),
    /** Native memory of the flash tier, bounded by {@link #flashBytes}. */
    FLASH(false);

    private final boolean onHeap;

    Use(boolean onHeap) {
      this.onHeap = onHeap;
    }

    /** The name in INFO and in metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A command does not fit. Handlers let it pass; the executor answers {@code -OOM}. */
  public static final class Exceeded extends RuntimeException {
    private final long missingBytes;
    private final long largestBytes;
    private final long excessDataBytes;

    Exceeded(long missingBytes, long largestBytes, long excessDataBytes) {
      super("not enough memory", null, false, false);
      this.missingBytes = missingBytes;
      this.largestBytes = largestBytes;
      this.excessDataBytes = excessDataBytes;
    }

    /** For a command that exceeds a fixed limit, so that waiting cannot help it. */
    public static Exceeded permanently() {
      return new Exceeded(Long.MAX_VALUE, 0, 0);
    }

    /** How much more the command would have needed, at least. */
    public long missingBytes() {
      return missingBytes;
    }

    /** The largest single allocation that the command has asked for. */
    public long largestBytes() {
      return largestBytes;
    }

    /** How far the data would have passed their ceiling; 0 if that was not the reason. */
    public long excessDataBytes() {
      return excessDataBytes;
    }
  }

  private static final class Account {
    private final List<LongSupplier> gauges = new ArrayList<>();
    private long chargedBytes;
  }

  private static final List<Use> USES = List.of(Use.values());

  /** The share of its live bytes that the arena leaves as garbage, usually and in a full heap. */
  public static final int USUAL_GARBAGE_DIVISOR = 5;

  public static final int DENSE_GARBAGE_DIVISOR = 16;

  private final long heapBytes;
  private volatile HeapLimits standardLimits;
  private volatile HeapLimits limits;
  private final long capacityBytes;
  private final NativeBudget outside;
  private final PauseGuard pauseGuard;
  private final HeapPacer pacer = new HeapPacer(System::nanoTime);
  private final Map<Use, Account> accounts = new EnumMap<>(Use.class);
  private final List<LongConsumer> reclaimers = new ArrayList<>();
  private final List<LongConsumer> clientReclaimers = new ArrayList<>();

  private RoomMaker roomMaker = RoomMaker.NONE;
  private Runnable heapListener = () -> {};

  /** See {@link #trackHeadroom}. */
  private LongUnaryOperator headroom = growthBytes -> 0;

  public MemoryBudget(long heapBytes) {
    this(heapBytes, false);
  }

  public MemoryBudget(long heapBytes, boolean hasFlashTier) {
    this(heapBytes, hasFlashTier, NativeBudget.UNLIMITED);
  }

  /**
   * A budget for a process with a memory limit.
   *
   * @param nativeBytes what the shard may take outside the heap; see {@link NativeBudget}
   */
  public MemoryBudget(long heapBytes, boolean hasFlashTier, long nativeBytes) {
    this(heapBytes, hasFlashTier, nativeBytes, 0);
  }

  /**
   * A budget whose pool for sockets and Lua has a fixed size.
   *
   * @param poolBytes 0 for all that a flash tier leaves of {@code nativeBytes}
   */
  public MemoryBudget(long heapBytes, boolean hasFlashTier, long nativeBytes, long poolBytes) {
    this.heapBytes = heapBytes;
    outside = new NativeBudget(heapBytes, hasFlashTier, nativeBytes, poolBytes);
    pauseGuard = new PauseGuard(heapBytes, () -> usedBytes(Use.DATA));
    standardLimits = new HeapLimits(heapBytes, hasFlashTier);
    limits = standardLimits;
    capacityBytes = limits.capacityBytes();
    USES.forEach(use -> accounts.put(use, new Account()));
  }

  /** An empty budget for the heap of this JVM. */
  public static MemoryBudget ofHeap() {
    return new MemoryBudget(Runtime.getRuntime().maxMemory());
  }

  // --- limits

  public HeapLimits limits() {
    return limits;
  }

  /** Chooses between the standard and the raised {@link HeapLimits}. */
  public void raiseLimits(boolean raised) {
    limits = raised ? standardLimits.raise() : standardLimits;
  }

  /** Takes the limits of data and values from that heap, which is at most this one. */
  public void limitHeap(long bytes) {
    if (bytes != standardLimits.heapBytes()) {
      standardLimits = standardLimits.ofHeap(bytes);
      heapListener.run();
    }
  }

  /** Sets who calls {@link #raiseLimits} after {@link #limitHeap}. */
  public void onHeapLimited(Runnable listener) {
    heapListener = listener;
  }

  public long heapBytes() {
    return heapBytes;
  }

  /** What all uses on the heap may take together. */
  public long capacityBytes() {
    return capacityBytes;
  }

  /** How far work that cannot be refused may exceed the capacity before memory is reclaimed. */
  public long overdraftBytes() {
    return heapBytes / 32;
  }

  /** The largest value or request. A write holds it as request, value and effect at once. */
  public long valueLimitBytes() {
    return limits.valueBytes();
  }

  /**
   * The largest effective {@code maxmemory}. It rises with the feature version, so do not keep it.
   */
  public long dataLimitBytes() {
    return limits.dataBytes();
  }

  /** The limit for data that need that much of the capacity besides their size and garbage. */
  public long dataLimitBytes(long headroomBytes) {
    return limits.dataBytes(headroomBytes);
  }

  /** What {@link #dataLimitBytes()} is from feature version 4. */
  public long raisedDataLimitBytes() {
    return standardLimits.raise().dataBytes();
  }

  /** How far one large write, transaction or script may take the data beyond their limit. */
  public long dataCeilingBytes() {
    return limits.ceilingAbove(dataLimitBytes());
  }

  /**
   * What a rebuild may take. Replaying a large write needs as much as executing it did, and the
   * rebuild's thread cannot reclaim memory. A dense heap has no room for clients beside that.
   */
  public long rebuildBytes() {
    return limits.isDense() ? capacityBytes - overdraftBytes() : dataCeilingBytes();
  }

  /** What the Lua interpreter may allocate outside the heap while sockets hold little. */
  public long luaLimitBytes() {
    return outside.luaLimitBytes(0);
  }

  /** What sockets and Lua share outside the heap. */
  public long poolBytes() {
    return outside.poolBytes();
  }

  /** Whether a larger {@link MemorySizing#POOL_DIRECTIVE} would give scripts more memory. */
  public boolean isPoolTight() {
    return outside.isTight();
  }

  /** What a flash tier takes outside the heap. */
  public long flashBytes() {
    return outside.flashBytes();
  }

  /** What may wait for the shard thread in the read buffers of all I/O threads. */
  public long readQueueLimitBytes() {
    return outside.socketLimitBytes(0) / 2;
  }

  /** The bound of an internal queue: its usual size, or less on a small heap. */
  public int queueLimitBytes(int usualBytes) {
    return (int) Math.min(usualBytes, heapBytes / 32);
  }

  public HeapPacer pacer() {
    return pacer;
  }

  public PauseGuard pauseGuard() {
    return pauseGuard;
  }

  // --- ledger

  /** Records that a use has grown, or shrunk if the number is negative. Never refuses. */
  public void charge(Use use, long bytes) {
    account(use).chargedBytes += bytes;
  }

  /** Adds a gauge to a use, for a component that counts its own memory. It must be cheap. */
  public void track(Use use, LongSupplier gauge) {
    account(use).gauges.add(gauge);
  }

  /** Sets the gauge for the headroom that the data need after they have grown by some bytes. */
  public void trackHeadroom(LongUnaryOperator gauge) {
    headroom = gauge;
  }

  /** {@link #luaLimitBytes()} beside the present socket buffers. */
  public long currentLuaLimitBytes() {
    return outside.luaLimitBytes(usedBytes(Use.SOCKETS));
  }

  /** What the other interpreters leave of the current limit to one that holds that much. */
  public long luaRoomBytes(long ownBytes) {
    return currentLuaLimitBytes() - usedBytes(Use.LUA) + ownBytes;
  }

  /** What all client sockets may hold outside the heap, beside the present Lua memory. */
  public long socketLimitBytes() {
    return outside.socketLimitBytes(usedBytes(Use.LUA));
  }

  /** {@link #dataLimitBytes()} for the present data. */
  public long currentDataLimitBytes() {
    return dataLimitBytes(headroom.applyAsLong(0));
  }

  /** {@link #dataCeilingBytes()} for the present data and a write that adds that much. */
  public long currentDataCeilingBytes(long growthBytes) {
    return limits.ceilingAbove(dataLimitBytes(headroom.applyAsLong(growthBytes)));
  }

  public long usedBytes(Use use) {
    Account account = account(use);
    long bytes = account.chargedBytes;
    for (int i = 0; i < account.gauges.size(); i++) {
      bytes += account.gauges.get(i).getAsLong();
    }
    return bytes;
  }

  private Account account(Use use) {
    return Objects.requireNonNull(accounts.get(use));
  }

  /** Unused capacity; negative when overdrawn. Reads all gauges, so not for every request. */
  public long availableBytes() {
    long available = capacityBytes;
    for (int i = 0; i < USES.size(); i++) {
      Use use = USES.get(i);
      available -= use.onHeap ? usedBytes(use) : 0;
    }
    return available;
  }

  /** The capacity that data leave to all other uses: the most that waiting can make available. */
  public long workingBytes() {
    return capacityBytes - usedBytes(Use.DATA) - usedBytes(Use.ARENA_SPARE);
  }

  /** Memory that becomes free without intervention, provided that clients read their replies. */
  public long transientBytes() {
    return usedBytes(Use.REQUESTS)
        + usedBytes(Use.EFFECTS)
        + usedBytes(Use.REPLIES)
        + usedBytes(Use.SNAPSHOT);
  }

  /**
   * What all requests may take together with the present data. The other half of the working memory
   * remains for executing them.
   */
  public long requestLimitBytes() {
    return workingBytes() / 2;
  }

  /** Whether {@link Use#REQUESTS} may grow by that much now. */
  public boolean admitsRequestBytes(long bytes) {
    return usedBytes(Use.REQUESTS) + bytes <= requestLimitBytes() && bytes <= availableBytes();
  }

  // --- reclaiming

  /** What shrinks the data for a request. It is asked before memory is taken from other users. */
  public RoomMaker roomMaker() {
    return roomMaker;
  }

  public void roomMaker(RoomMaker newRoomMaker) {
    roomMaker = newRoomMaker;
  }

  /**
   * Registers a background task that can give memory back. It receives the number of bytes that
   * should be {@linkplain #availableBytes available} afterwards. Later registrations are asked
   * first.
   */
  public void addReclaimer(LongConsumer reclaimer) {
    reclaimers.addFirst(reclaimer);
  }

  /** As {@link #addReclaimer}, for a component that disconnects clients. */
  public void addClientReclaimer(LongConsumer reclaimer) {
    clientReclaimers.addFirst(reclaimer);
  }

  /** Takes memory from other users until that much is available, as far as possible. */
  public void reclaim(long bytes) {
    reclaimEvictedValues(bytes);
    ask(clientReclaimers, bytes);
    ask(reclaimers, bytes);
  }

  /**
   * A running snapshot keeps evicted values alive. Once it holds more than the clients do, it
   * yields before them.
   */
  public void reclaimEvictedValues(long bytes) {
    if (roomMaker.isActive()
        && usedBytes(Use.SNAPSHOT) > usedBytes(Use.REPLIES) + usedBytes(Use.CLIENTS)) {
      ask(reclaimers, bytes);
    }
  }

  private void ask(List<LongConsumer> users, long bytes) {
    for (int i = 0; i < users.size() && availableBytes() < bytes; i++) {
      users.get(i).accept(bytes);
    }
  }
}
