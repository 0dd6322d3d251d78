package io.engramdb.node.shard;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.ShrinkingMap;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Clients that wait for keys: who waits for which, in the order in which they came, and until when.
 *
 * <p>As in Redis 7.2 ({@code blocked.c}): keys that may have become ready are collected while a
 * command or transaction runs; when it has ended, those who wait for them execute their command
 * again, the longest waiting first, until nobody gets anything any more, because what one of them
 * takes or moves may serve the next. Nothing is logged for a wait. Shard thread only.
 */
public final class BlockedClients {

  /** A timer sleeps that long at most and looks again. */
  private static final long MAX_TIMER_MS = 3_600_000;

  /** Heap of one key's registration beside the key itself: place, line, and their map entries. */
  private static final int REGISTRATION_BYTES = 208;

  /** A wait up to this cost is never refused. */
  private static final int SMALL_WAIT_BYTES = 4096;

  /** A key of a database. */
  private record Place(int database, Bytes key) {}

  /** One client and what it executes again. */
  private static final class Waiter {
    private final ShardClient client;
    private final CommandSpec spec;
    private final KeyWait wait;
    private final Place[] places;
    private final long number;
    private long againMs;
    private long costBytes;

    Waiter(ShardClient client, CommandSpec spec, KeyWait wait, int database, long number) {
      this.client = client;
      this.spec = spec;
      // The words of a request are gone when the next one is read.
      this.wait = wait.detached();
      this.number = number;
      this.againMs = wait.againMs();
      this.places = new Place[wait.keyCount()];
      for (int i = 0; i < places.length; i++) {
        places[i] = new Place(database, wait.request().bytes(wait.firstKey() + i));
      }
    }

    /** When something happens to it although nothing does to its keys. */
    long nextMs() {
      return Math.min(wait.deadlineMs(), againMs);
    }
  }

  /** Who waits for one key, by number. */
  private static final class Line {
    private final TreeMap<Long, Waiter> waiters = new TreeMap<>();

    /** How many of them want to know of the key's end. */
    private int whenGone;
  }

  private final Keyspaces keyspaces;
  private final ShardScheduler scheduler;
  private final Host host;
  private final MemoryBudget budget;
  private final Map<Place, Line> lines = new ShrinkingMap<>(HashMap::new);
  private final Map<ShardClient, Waiter> byClient = new LinkedHashMap<>();

  /** Those for whom time matters. */
  private final TreeSet<Waiter> byTime =
      new TreeSet<>(
          Comparator.comparingLong(Waiter::nextMs).thenComparingLong(waiter -> waiter.number));

  private final LinkedHashSet<Place> ready = new LinkedHashSet<>();

  /** Ready keys whose next waiter needs a key that a transaction has locked. */
  private final LinkedHashSet<Place> locked = new LinkedHashSet<>();

  private long nextNumber;

  /** Where serving the first ready key goes on after a pause: behind this waiter. */
  private long servedUpTo = -1;

  private long timerMs = Long.MAX_VALUE;

  /** The shard as those who wait need it. */
  interface Host {
    /** Begins a turn unless one runs; answers its shard time in milliseconds. */
    long beginTurn();

    /** What the command waits for that was executed last; null if for nothing. */
    @Nullable KeyWait newestWait();

    /** Lets clients execute their commands again, in a turn of their own. */
    void serveSoon();

    boolean isLocked(CommandSpec spec, Args request, int database);
  }

  BlockedClients(Keyspaces keyspaces, ShardScheduler scheduler, Host host, MemoryBudget budget) {
    this.budget = budget;
    this.keyspaces = keyspaces;
    this.scheduler = scheduler;
    this.host = host;
  }

  /** Another one, for databases in which nobody waits. */
  BlockedClients emptyFor(Keyspaces scratch) {
    return new BlockedClients(scratch, scheduler, host, budget);
  }

  /** Number of clients that wait. */
  public int size() {
    return byClient.size();
  }

  /** Number of keys that clients wait for. */
  public int keyCount() {
    return lines.size();
  }

  /** Number of keys whose deletion unblocks a client. */
  public int keyCountOnNoKey() {
    return (int) lines.values().stream().filter(line -> line.whenGone > 0).count();
  }

  /** Number of waiting clients that have a deadline. */
  public long countWithTimeout() {
    return byTime.stream().filter(waiter -> waiter.wait.deadlineMs() != Long.MAX_VALUE).count();
  }

  public boolean contains(ShardClient client) {
    return byClient.containsKey(client);
  }

  // --- coming and going

  /** The client waits from now on, or gets {@code -OOM} if its wait does not fit. */
  public void add(ShardClient client, CommandSpec spec, KeyWait wait, int database, long nowMs) {
    long costBytes = cost(wait);
    if (costBytes > SMALL_WAIT_BYTES && !budget.admitsRequestBytes(costBytes)) {
      client.cancelDeferred(CommandError.OOM);
      return;
    }
    Waiter waiter = new Waiter(client, spec, wait, database, nextNumber++);
    waiter.costBytes = costBytes;
    budget.charge(MemoryBudget.Use.REQUESTS, costBytes);
    Invariant.check(byClient.put(client, waiter) == null, "a client that waits twice");
    for (Place place : waiter.places) {
      Line line = lines.computeIfAbsent(place, unused -> new Line());
      if (line.waiters.put(waiter.number, waiter) == null && wait.alsoWhenGone()) {
        line.whenGone++;
      }
    }
    heedTime(waiter, nowMs);
  }

  /** Heap of the request's copy and of its key registrations. */
  private static long cost(KeyWait wait) {
    Args request = wait.request();
    long bytes =
        HeapCost.ofArray(request.sizeBytes())
            + HeapCost.ofArray(2L * Integer.BYTES * request.count());
    for (int i = 0; i < wait.keyCount(); i++) {
      bytes += REGISTRATION_BYTES + HeapCost.ofArray(request.length(wait.firstKey() + i));
    }
    return bytes;
  }

  private void heedTime(Waiter waiter, long nowMs) {
    if (waiter.nextMs() != Long.MAX_VALUE) {
      byTime.add(waiter);
      setTimer(nowMs);
    }
  }

  /** The client is to execute its command again at another time than before. */
  private void postpone(Waiter waiter, long againMs) {
    if (againMs != waiter.againMs) {
      byTime.remove(waiter);
      waiter.againMs = againMs;
      heedTime(waiter, host.beginTurn());
    }
  }

  /** The client waits no more, whatever the reason. */
  public void forget(ShardClient client) {
    Waiter waiter = byClient.remove(client);
    if (waiter == null) {
      return;
    }
    budget.charge(MemoryBudget.Use.REQUESTS, -waiter.costBytes);
    for (Place place : waiter.places) {
      Line line = lines.get(place);
      if (line != null && line.waiters.remove(waiter.number) != null) {
        line.whenGone -= waiter.wait.alsoWhenGone() ? 1 : 0;
        if (line.waiters.isEmpty()) {
          lines.remove(place);
        }
      }
    }
    byTime.remove(waiter);
  }

  /** Those who wait for keys of these slots ask again, and hear who has them now. */
  public void askAgain(SlotSet slots) {
    for (Waiter waiter : List.copyOf(byClient.values())) {
      boolean moved = false;
      int database = waiter.places[0].database;
      for (KeySpec keys : waiter.spec.keys()) {
        moved |= namesSlotOf(slots, keys, waiter.wait.request(), database);
      }
      if (moved && waiter.client.executeAgain(waiter.spec, waiter.wait.request())) {
        forget(waiter.client);
      }
    }
  }

  private boolean namesSlotOf(SlotSet slots, KeySpec keys, Args request, int database) {
    boolean[] found = {false};
    Keyspace keyspace = keyspaces.database(database);
    keys.visit(
        request,
        word ->
            found[0] |=
                slots.contains(
                    keyspace.slotOf(request.array(), request.offset(word), request.length(word))));
    return found[0];
  }

  /** Ends a client's wait with an error. */
  public void cancel(ShardClient client, CommandError error) {
    if (contains(client)) {
      forget(client);
      client.cancelDeferred(error);
    }
  }

  /** Ends a client's wait as if its time was up. */
  public void expire(ShardClient client) {
    if (contains(client)) {
      forget(client);
      client.waitedInVain();
    }
  }

  /** Nobody waits any more, because this node leads no more. */
  void endAll() {
    List<ShardClient> all = new ArrayList<>(byClient.keySet());
    all.forEach(this::forget);
    ready.clear();
    locked.clear();
    servedUpTo = -1;
    all.forEach(ShardClient::unblockedByDemotion);
  }

  // --- keys

  /** A key may have become what somebody waits for, or has gone. */
  void signal(int database, Entry entry) {
    if (byClient.isEmpty()) {
      return;
    }
    Place place = new Place(database, Bytes.wrap(entry.key()));
    if (lines.containsKey(place)) {
      ready.add(place);
    }
  }

  /** Visits the commands of the first clients that wait for a key. */
  void visitWaiting(int database, Bytes key, int limit, BiConsumer<CommandSpec, Args> visitor) {
    Line line = lines.get(new Place(database, key));
    if (line != null) {
      line.waiters.values().stream()
          .limit(limit)
          .forEach(waiter -> visitor.accept(waiter.spec, waiter.wait.request()));
    }
  }

  /** As {@link #signal} for every key of a database. */
  void signalAll(int database) {
    for (Place place : lines.keySet()) {
      if (place.database == database) {
        ready.add(place);
      }
    }
  }

  /** Locks were released: serves the keys again that they have held up. */
  public void retryLocked() {
    if (!locked.isEmpty()) {
      ready.addAll(locked);
      locked.clear();
      host.serveSoon();
    }
  }

  /** Whether a key was signalled since all were served. */
  public boolean hasReady() {
    return !ready.isEmpty();
  }

  /**
   * Lets clients execute their commands again.
   *
   * @param limit how many at most
   * @return whether there is more to do
   */
  boolean serve(int limit) {
    int left = limit;
    while (!ready.isEmpty()) {
      // Removed first: what is signalled from here on may concern those who were asked already.
      Place place = ready.removeFirst();
      Line line = lines.get(place);
      Map.Entry<Long, Waiter> next = line == null ? null : line.waiters.higherEntry(servedUpTo);
      while (line != null && next != null && left > 0) {
        ValueType type = keyspaces.database(place.database).typeOf(place.key.array());
        if (type == null && line.whenGone == 0) {
          next = null;
          break;
        }
        Waiter waiter = next.getValue();
        servedUpTo = waiter.number;
        if (type == waiter.wait.type() || waiter.wait.alsoWhenGone()) {
          if (host.isLocked(waiter.spec, waiter.wait.request(), place.database)) {
            locked.add(place);
            next = null;
            break;
          }
          left--;
          if (waiter.client.executeAgain(waiter.spec, waiter.wait.request())) {
            forget(waiter.client);
          } else {
            KeyWait wait = host.newestWait();
            postpone(waiter, wait == null ? Long.MAX_VALUE : wait.againMs());
          }
        }
        next = line.waiters.higherEntry(servedUpTo);
      }
      if (next != null && line != null) {
        // The limit is reached: this key goes on being first, and begins anew if it changed.
        servedUpTo = ready.contains(place) ? -1 : servedUpTo;
        ready.addFirst(place);
        return true;
      }
      servedUpTo = -1;
    }
    return false;
  }

  // --- time

  private void setTimer(long nowMs) {
    if (byTime.isEmpty()) {
      return;
    }
    long nextMs = byTime.first().nextMs();
    if (nextMs < timerMs) {
      timerMs = nextMs;
      long delayMs = Math.clamp(nextMs - nowMs, 1, MAX_TIMER_MS);
      scheduler.schedule(() -> timerRang(nextMs), delayMs);
    }
  }

  private void timerRang(long setForMs) {
    if (timerMs == setForMs) {
      timerMs = Long.MAX_VALUE;
    }
    if (byTime.isEmpty()) {
      return;
    }
    long nowMs = host.beginTurn();
    Waiter first = first();
    while (first != null && first.nextMs() <= nowMs) {
      if (first.wait.deadlineMs() <= nowMs) {
        expire(first.client);
      } else {
        // As if its keys had changed. It says anew when it is its turn the next time.
        postpone(first, Long.MAX_VALUE);
        ready.addAll(List.of(first.places));
      }
      first = first();
    }
    setTimer(nowMs);
    if (hasReady()) {
      host.serveSoon();
    }
  }

  private @Nullable Waiter first() {
    return byTime.isEmpty() ? null : byTime.first();
  }
}
