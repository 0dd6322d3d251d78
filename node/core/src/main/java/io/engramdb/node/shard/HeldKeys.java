package io.engramdb.node.shard;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.TransactionState.Queued;
import io.engramdb.node.engine.Keyspaces;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keys that nobody may change for a while, because their values are on the way to another server,
 * and slots of which nobody may ask, because another shard is about to take them: who wants to
 * waits until some are released. What names no keys is held if it empties or swaps whole databases,
 * a script by the keys that it declares; what it changes beside them is noticed by whoever holds
 * the keys. Shard thread only.
 */
public final class HeldKeys {

  /** Selects the writes that wait because a subscriber to key changes lags. */
  @FunctionalInterface
  public interface Throttle {
    /** Whether the command must wait before it changes the key that is this word of its request. */
    boolean delays(CommandSpec spec, int database, Args args, int word);
  }

  private record Place(int database, Bytes key) {}

  private final Keyspaces keyspaces;
  private final ShardLimits limits;
  private final Map<Place, Integer> held = new HashMap<>();
  private SlotSet heldSlots = SlotSet.NONE;
  private final List<Throttle> throttles = new ArrayList<>();

  /** In the order in which they came; not more than there are clients. */
  private final LinkedHashSet<ShardClient> waiting = new LinkedHashSet<>();

  // The request at hand, for the visitor below.
  private Args request = new Args();
  private int database;
  private boolean anyHeld;

  private final KeySpec.PlaceVisitor visitor = this::visitKey;
  private final KeySpec.PlaceVisitor slotVisitor = this::visitSlot;

  HeldKeys(Keyspaces keyspaces, ShardLimits limits) {
    this.limits = limits;
    this.keyspaces = keyspaces;
  }

  /**
   * From now on nobody is answered about keys of these slots.
   *
   * @return whether some were held before that are not any more
   */
  public boolean holdSlots(SlotSet slots) {
    SlotSet before = heldSlots;
    heldSlots = slots;
    return !before.minus(slots).isEmpty();
  }

  /** Nobody changes these keys from now on. */
  public void hold(int ofDatabase, List<Bytes> keys) {
    keys.forEach(key -> held.merge(new Place(ofDatabase, key), 1, Integer::sum));
  }

  /** The end of {@link #hold}. */
  public void release(int ofDatabase, List<Bytes> keys) {
    keys.forEach(
        key ->
            held.computeIfPresent(
                new Place(ofDatabase, key), (place, times) -> times == 1 ? null : times - 1));
  }

  /** Applies backpressure to clients. Copies from other servers pause altogether. */
  public void addThrottle(Throttle throttle) {
    throttles.add(throttle);
  }

  /** The caller then resumes the clients with {@link Shard#resumeHeldSoon}. */
  public void removeThrottle(Throttle throttle) {
    throttles.remove(throttle);
  }

  boolean isThrottled() {
    return !throttles.isEmpty();
  }

  /** A client waits whom {@link #holdBack} holds back. */
  public void await(ShardClient client) {
    waiting.add(client);
  }

  void forget(ShardClient client) {
    waiting.remove(client);
  }

  /** How many wait. */
  public int waitingCount() {
    return waiting.size();
  }

  /** Lets all who wait try again: whoever is still held back comes again. */
  void resumeWaiting() {
    for (int left = waiting.size(); left > 0 && !waiting.isEmpty(); left--) {
      waiting.removeFirst().resume();
    }
  }

  /** Whether this request may change a key, or asks for a slot, that is held: its client waits. */
  public boolean holdBack(@Nullable CommandSpec spec, Args args, ClientState client) {
    KeyLocks locks = limits.locks;
    if (locks != null && spec != null && locks.holdsBack(spec, args, client)) {
      return true;
    }
    if ((held.isEmpty() && heldSlots.isEmpty() && throttles.isEmpty()) || spec == null) {
      return false;
    }
    database = client.database;
    if (!client.transaction.open) {
      return isHeld(spec, args);
    }
    if (!spec.isExec()) {
      // It would be refused when it is queued, and fail the transaction.
      return asksForSlot(spec, args);
    }
    for (Queued queued : client.transaction.queue()) {
      if (isHeld(queued.spec(), queued.args())) {
        return true;
      }
    }
    return false;
  }

  /** Whether a key is on its way to another server. */
  public boolean holds(int ofDatabase, Bytes key) {
    return !held.isEmpty() && held.containsKey(new Place(ofDatabase, key));
  }

  /** Whether a write of a transaction across shards must wait for a lagging subscriber. */
  public boolean throttles(CommandSpec spec, Args args, int ofDatabase) {
    database = ofDatabase;
    return isThrottled() && mayChange(spec, args);
  }

  /** Whether a command that no session submits must wait for a transaction across shards. */
  public boolean isLocked(CommandSpec spec, Args args, int ofDatabase) {
    return limits.locks instanceof KeyLocks locks && locks.conflicts(spec, args, ofDatabase);
  }

  private boolean isHeld(CommandSpec spec, Args args) {
    return asksForSlot(spec, args) || mayChange(spec, args);
  }

  private boolean asksForSlot(CommandSpec spec, Args args) {
    if (heldSlots.isEmpty() || !spec.acceptsWords(args.count())) {
      return false;
    }
    if (database != 0 && spec.usesDatabase()) {
      return heldSlots.contains(DatabaseSlots.of(database));
    }
    // A listing would miss the keys of slots that come back after the handover.
    if (keyspaces.slots().leaving() != null && spec.has(CommandFlag.LISTS_KEYS)) {
      return true;
    }
    request = args;
    anyHeld = false;
    for (KeySpec keys : spec.keys()) {
      keys.visit(args, slotVisitor);
    }
    return anyHeld;
  }

  private void visitSlot(int place) {
    int slot =
        keyspaces.database(0).slotOf(request.array(), request.offset(place), request.length(place));
    anyHeld |= heldSlots.contains(slot);
  }

  private boolean mayChange(CommandSpec spec, Args args) {
    boolean changes = spec.isWrite() || (spec.runsScript() && spec.mayReplicate(args));
    if (!changes || !spec.acceptsWords(args.count())) {
      return false;
    }
    request = args;
    anyHeld = false;
    for (KeySpec keys : spec.keys()) {
      keys.visit(args, visitor);
      for (Throttle throttle : throttles) {
        keys.visit(args, word -> anyHeld |= throttle.delays(spec, database, args, word));
      }
    }
    boolean holdsAny = !held.isEmpty() || !heldSlots.isEmpty();
    return anyHeld || (holdsAny && spec.has(CommandFlag.CHANGES_ALL_KEYS));
  }

  private void visitKey(int place) {
    anyHeld |= held.containsKey(new Place(database, request.bytes(place)));
  }
}
