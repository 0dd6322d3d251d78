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
 * <p>The limits are constants for any thread. Everything else belongs to the shard thread.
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

  /** Classes, the log's entry cache and queues, and a minimal young generation. */
  private static final long FIXED_RESERVE_BYTES = 56L << 20;

  private static final long MIN_DENSE_HEAP_BYTES = 2L << 30;

  /** The share of its live bytes that the arena leaves as garbage, usually and in a full heap. */
  public static final int USUAL_GARBAGE_DIVISOR = 5;

  public static final int DENSE_GARBAGE_DIVISOR = 16;

  private final long heapBytes;
  private final boolean dense;
  private final long capacityBytes;
  private final NativeBudget outside;
  private final PauseGuard pauseGuard;
  private final Map<Use, Account> accounts = new EnumMap<>(Use.class);
  private final List<LongConsumer> reclaimers = new ArrayList<>();
  private final List<LongConsumer> clientReclaimers = new ArrayList<>();

  private RoomMaker roomMaker = RoomMaker.NONE;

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
    this.heapBytes = heapBytes;
    outside = new NativeBudget(heapBytes, hasFlashTier, nativeBytes);
    pauseGuard = new PauseGuard(heapBytes, () -> usedBytes(Use.DATA));
    dense = isDense(heapBytes, hasFlashTier);
    capacityBytes = heapBytes - Math.min(FIXED_RESERVE_BYTES + heapBytes / 16, heapBytes / 8 * 3);
    USES.forEach(use -> accounts.put(use, new Account()));
  }

  /** An empty budget for the heap of this JVM. */
  public static MemoryBudget ofHeap() {
    return new MemoryBudget(Runtime.getRuntime().maxMemory());
  }

  /** The {@code maxmemory} that all deployment tools configure. */
  public static long defaultMaxMemoryBytes(long heapBytes, boolean hasFlashTier) {
    return isDense(heapBytes, hasFlashTier) ? denseDataLimitBytes(heapBytes) : heapBytes / 100 * 50;
  }

  /** A flash tier keeps memory full and turns it over, for which it needs the room. */
  private static boolean isDense(long heapBytes, boolean hasFlashTier) {
    return heapBytes >= MIN_DENSE_HEAP_BYTES && !hasFlashTier;
  }

  private static long denseDataLimitBytes(long heapBytes) {
    return heapBytes / 4 * 3;
  }

  // --- limits

  /**
   * Whether data may take three quarters of the heap. That leaves no room for the worst case, so
   * the limit falls when the data need more {@linkplain #trackHeadroom headroom}.
   */
  public boolean isDense() {
    return dense;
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
    return heapBytes / 6;
  }

  /** The largest effective {@code maxmemory}. */
  public long dataLimitBytes() {
    return dense ? denseDataLimitBytes(heapBytes) : worstCaseDataLimitBytes();
  }

  /** The limit for data that need that much of the capacity besides their size and garbage. */
  public long dataLimitBytes(long headroomBytes) {
    long fitting =
        (capacityBytes - headroomBytes) / (DENSE_GARBAGE_DIVISOR + 1) * DENSE_GARBAGE_DIVISOR;
    return Math.clamp(fitting, worstCaseDataLimitBytes(), dataLimitBytes());
  }

  /** Leaves room to read the largest possible value, and for the arena's usual garbage. */
  private long worstCaseDataLimitBytes() {
    long footprint = capacityBytes - valueLimitBytes();
    return Math.max(heapBytes / 2, footprint / (USUAL_GARBAGE_DIVISOR + 1) * USUAL_GARBAGE_DIVISOR);
  }

  /** How far one large write, transaction or script may take the data beyond their limit. */
  public long dataCeilingBytes() {
    return ceilingAbove(dataLimitBytes());
  }

  private long ceilingAbove(long limitBytes) {
    return Math.max(worstCaseDataLimitBytes() + heapBytes / 16, limitBytes + heapBytes / 32);
  }

  /**
   * What a rebuild may take. Replaying a large write needs as much as executing it did, and the
   * rebuild's thread cannot reclaim memory. A dense heap has no room for clients beside that.
   */
  public long rebuildBytes() {
    return dense ? capacityBytes - overdraftBytes() : dataCeilingBytes();
  }

  /** What the Lua interpreter may allocate outside the heap while sockets hold little. */
  public long luaLimitBytes() {
    return outside.luaLimitBytes(0);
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
    return ceilingAbove(dataLimitBytes(headroom.applyAsLong(growthBytes)));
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
