package io.engramdb.node.shard;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.RoomMaker;
import io.engramdb.node.base.RoomMaker.Shortage;
import io.engramdb.node.base.RoomMaker.SparedKey;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.TransactionState;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a command that does not fit waits for other requests, or gets its memory from the
 * {@link RoomMaker}. Shard thread only, between commands.
 */
@NullMarked
final class CommandRoom {

  /** What the executor does next. */
  enum Next {
    RUN,
    /** {@link Outcome#missingBytes} is set, and the session submits the request again. */
    WAIT,
    /** The command continues as on a node whose data never yield. */
    GIVE_UP
  }

  /** A script or transaction up to this size never waits before it starts. */
  private static final int SMALL_BATCH_BYTES = 256 << 10;

  private static final int MAX_SPARED_KEYS = 1024;

  /** A longer key is not copied to spare it. */
  private static final int MAX_SPARED_KEY_BYTES = 1024;

  private final MemoryBudget budget;
  private final RequestCosts costs;
  private final Outcome outcome;

  CommandRoom(MemoryBudget budget, RequestCosts costs, Outcome outcome) {
    this.budget = budget;
    this.costs = costs;
    this.outcome = outcome;
  }

  boolean isActive() {
    return budget.roomMaker().isActive();
  }

  /** Frees what earlier commands have taken beyond the capacity, because they could not wait. */
  void repayOverdraft(CommandSpec spec, Args args, ClientState client) {
    if (isActive() && budget.availableBytes() < 0) {
      budget.roomMaker().makeRoom(new Shortage(0, 0, 0, true, keysOf(spec, args, client)));
    }
  }

  /**
   * Provides a reserve for a script or transaction, which cannot wait after its first change. It
   * may run without one.
   */
  Next beforeBatch(CommandSpec spec, Args args, ClientState client) {
    if (!isActive()) {
      return Next.RUN;
    }
    long heldBytes = heldBytes(spec, args, client);
    // A script copies its arguments once more, for each command that it calls.
    int copies = spec.runsScript() || client.transaction.runsScripts() ? 3 : 2;
    long wantedBytes = budget.overdraftBytes() + copies * heldBytes;
    if (wantedBytes <= budget.availableBytes()) {
      return Next.RUN;
    }
    boolean mayWait = client.request.mayWaitForMemory && heldBytes > SMALL_BATCH_BYTES;
    Set<SparedKey> keys = keysOf(spec, args, client);
    return resolve(
        new Shortage(heldBytes + wantedBytes, wantedBytes, 0, mayWait, keys), args, client);
  }

  /** For a request that the queue of a transaction has no room for. */
  Next forQueue(Args args, ClientState client) {
    long bytes = TransactionState.heapBytesOf(args);
    long totalBytes = client.transaction.heapBytes() + bytes;
    if (!isActive() || totalBytes > openEndedBytes()) {
      return Next.GIVE_UP;
    }
    // Requests may take half of the working memory.
    return resolve(
        Shortage.ofBuffer(2 * totalBytes, bytes, client.request.mayWaitForMemory), args, client);
  }

  /** For a command that was refused before its first change, and has released its memory. */
  Next afterRefusal(
      MemoryBudget.Exceeded refusal, CommandSpec spec, Args args, ClientState client) {
    Set<SparedKey> keys = keysOf(spec, args, client);
    boolean mayWait = client.request.mayWaitForMemory;
    if (refusal.excessDataBytes() > 0) {
      return resolve(new Shortage(0, 0, refusal.excessDataBytes(), mayWait, keys), args, client);
    }
    if (refusal.missingBytes() == Long.MAX_VALUE) {
      // No eviction helps against a fixed limit.
      return Next.GIVE_UP;
    }
    long heldBytes = heldBytes(spec, args, client);
    long neededBytes = budget.availableBytes() + refusal.missingBytes();
    long limitBytes =
        openEndedBytes() + 3 * Math.max(refusal.largestBytes(), heldBytes) - heldBytes;
    if (neededBytes > limitBytes) {
      return Next.GIVE_UP;
    }
    // What has grown in steps will probably grow further, and each attempt starts again.
    long marginBytes =
        Math.min((neededBytes - refusal.largestBytes()) / 4, limitBytes - neededBytes);
    Next next = Next.GIVE_UP;
    if (marginBytes > 0) {
      long wantedBytes = neededBytes + marginBytes;
      next =
          resolve(
              new Shortage(heldBytes + wantedBytes, wantedBytes, 0, mayWait, keys), args, client);
    }
    return next != Next.GIVE_UP
        ? next
        : resolve(
            new Shortage(heldBytes + neededBytes, neededBytes, 0, mayWait, keys), args, client);
  }

  /**
   * The most that is freed for something that grows in small steps, such as a reply. Its final size
   * is unknown, so without this bound one that can never fit would empty the cache.
   */
  private long openEndedBytes() {
    return budget.valueLimitBytes() + budget.overdraftBytes();
  }

  private Next resolve(Shortage shortage, Args args, ClientState client) {
    long missingBytes = Math.max(1, shortage.availableBytes() - budget.availableBytes());
    boolean waitingHelps =
        shortage.mayWait()
            && shortage.excessDataBytes() == 0
            && shortage.ownBytes() <= budget.workingBytes()
            && costs.waitingHelps(args, missingBytes);
    Next next =
        waitingHelps && !client.request.hasWaitedForMemory
            ? Next.WAIT
            : switch (budget.roomMaker().makeRoom(shortage)) {
              case MADE -> Next.RUN;
              case UNFINISHED -> Next.WAIT;
              case IMPOSSIBLE -> waitingHelps ? Next.WAIT : Next.GIVE_UP;
            };
    if (next == Next.WAIT) {
      outcome.missingBytes = missingBytes;
    } else if (next == Next.GIVE_UP
        && client.request.hasWaitedForMemory
        && !client.request.mayWaitForMemory) {
      budget.reclaimEvictedValues(shortage.availableBytes());
      return shortage.excessDataBytes() == 0 && shortage.availableBytes() <= budget.availableBytes()
          ? Next.RUN
          : next;
    }
    return next;
  }

  private static long heldBytes(CommandSpec spec, Args args, ClientState client) {
    return spec.isExec() ? client.transaction.heapBytes() : args.heapBytes();
  }

  private static Set<SparedKey> keysOf(CommandSpec spec, Args args, ClientState client) {
    Set<SparedKey> keys = new HashSet<>();
    addKeys(keys, client.database, spec, args);
    if (spec.isExec()) {
      for (TransactionState.Queued queued : client.transaction.queue()) {
        addKeys(keys, client.database, queued.spec(), queued.args());
      }
      client.transaction.watched().stream()
          .limit(MAX_SPARED_KEYS)
          .forEach(watched -> keys.add(new SparedKey(watched.database(), watched.key())));
    }
    return keys;
  }

  private static void addKeys(Set<SparedKey> keys, int database, CommandSpec spec, Args args) {
    for (KeySpec keySpec : spec.keys()) {
      keySpec.visit(
          args,
          place -> {
            if (keys.size() < MAX_SPARED_KEYS && args.length(place) <= MAX_SPARED_KEY_BYTES) {
              keys.add(new SparedKey(database, args.bytes(place)));
            }
          });
    }
  }
}
