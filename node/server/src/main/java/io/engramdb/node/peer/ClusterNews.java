package io.engramdb.node.peer;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.txlog.api.ClusterMessages;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the shards of a cluster tell each other: which slots each has, its data nodes, and which of
 * them is the primary. The primary tells it to every data node of the other shards, as soon as
 * something changes and otherwise periodically. So each node can send clients to the right place.
 *
 * <p>Nothing that is told here decides who serves a slot: a shard's own log does. What is outdated
 * costs a client one more redirect. Shard thread only, but for {@link #others}.
 */
public final class ClusterNews {

  /** First byte of a message. */
  public static final byte TYPE = 0x40;

  /** How often a primary says again what has not changed, milliseconds. */
  static final long REPEAT_MS = 1000;

  /** How long its word counts, milliseconds. */
  static final long VALID_MS = 5 * REPEAT_MS;

  /** Repetitions that a primary sends per second at most. Larger clusters repeat less often. */
  private static final int REPEATS_PER_SECOND = 128;

  /** Shards that are remembered; a message of one more is dropped. */
  static final int MAX_SHARDS = 1024;

  private final ClusterMessages messages;
  private final Set<String> configured;
  private final LongSupplier nanoTime;

  private final Map<String, Heard> heard = new TreeMap<>();
  private Set<String> reached = Set.of();
  private Set<String> publishTargets = Set.of();
  private boolean allSlotsSeen;
  private Set<String> registered = Set.of();
  private Set<String> removed = Set.of();
  private List<String> ownLogs = List.of();
  private boolean addressesChanged;

  /** Shards with a node that may have restarted, and so should not wait for a repetition. */
  private final Set<String> uninformed = new HashSet<>();

  /** Null when outdated. Changes of what it derives from hold this object's lock. */
  private volatile @Nullable List<ShardDescriptor> others = List.of();

  private boolean positionsChanged;
  private @Nullable Report told;
  private long toldNanos;

  /**
   * What is told of a shard.
   *
   * @param logs addresses of its data nodes' logs, where they hear messages, in the nodes' order
   * @param leaving slots that it has given up for another shard, which has not taken them yet
   * @param importing whether slots are moving to it
   */
  public record Report(
      ShardDescriptor shard, List<String> logs, @Nullable Move leaving, boolean importing) {
    /** A shard that imports nothing. */
    public Report(ShardDescriptor shard, List<String> logs, @Nullable Move leaving) {
      this(shard, logs, leaving, false);
    }

    boolean isMoving() {
      return leaving != null || importing;
    }

    boolean isInUse() {
      return shard.live() && (isMoving() || !shard.slots().isEmpty());
    }

    /** Whether somebody has to hear of it at once. */
    boolean isNews(@Nullable Report before) {
      return before == null
          || !logs.equals(before.logs)
          || importing != before.importing
          || !Objects.equals(leaving, before.leaving)
          || !shard.at(before.shard.commitIndex()).equals(before.shard);
    }
  }

  private record Heard(Report report, long atNanos) {}

  /**
   * Whoever takes messages of other shards passes them to {@link #received}.
   *
   * @param configured addresses of logs of other shards' data nodes, as far as they are known from
   *     the start; those of this shard may be among them
   */
  public ClusterNews(
      ClusterMessages messages, Collection<String> configured, LongSupplier nanoTime) {
    this.messages = messages;
    this.configured = Set.copyOf(configured);
    this.nanoTime = nanoTime;
  }

  /** The other shards, as far as they were heard of; the same list as long as nothing changes. */
  public List<ShardDescriptor> others() {
    List<ShardDescriptor> known = others;
    return known == null ? draw() : known;
  }

  /** Whether a shard's primary currently reports slots or a slot move. */
  public boolean isInUse(String shard) {
    Heard last = heard.get(shard);
    return last != null && last.report.isInUse();
  }

  /**
   * Adopts the catalog's record of the other shards. A removed shard is hidden unless it is in use,
   * and receives messages until it falls silent, so that it still redirects its clients.
   */
  public synchronized void registered(Set<String> addresses, Set<String> removedShards) {
    addressesChanged |= !addresses.equals(registered);
    registered = addresses;
    removed = removedShards;
    others = null;
  }

  /** Both sides derive the interval from the size of the cluster. */
  private long repeatNanos() {
    return TimeUnit.MILLISECONDS.toNanos(
        Math.max(REPEAT_MS, REPEAT_MS * reached.size() / REPEATS_PER_SECOND));
  }

  /** Slots that others have given up for this shard; each move names the shard that has them. */
  public List<Move> offered(String ownShard) {
    List<Move> offered = new ArrayList<>();
    for (Heard each : heard.values()) {
      Move leaving = each.report.leaving;
      if (leaving != null && leaving.shard().equals(ownShard)) {
        offered.add(new Move(leaving.slots(), each.report.shard.id(), leaving.id()));
      }
    }
    return offered;
  }

  /** The log address of another shard's data node, by the ids of both; null if it is unknown. */
  public @Nullable String logAddress(String shard, String node) {
    Heard last = heard.get(shard);
    if (last == null) {
      return null;
    }
    List<ClusterNode> nodes = last.report.shard.nodes();
    for (int i = 0; i < Math.min(nodes.size(), last.report.logs.size()); i++) {
      if (nodes.get(i).id().equals(node)) {
        return last.report.logs.get(i);
      }
    }
    return null;
  }

  /** Addresses of the logs of the other shards' data nodes. */
  public Set<String> addresses() {
    return reached;
  }

  /**
   * Where to send published messages. Omits the configured addresses once shards have reported all
   * slots: one may be another name of a reported node, which would get each message twice.
   */
  public Set<String> publishTargets() {
    return publishTargets;
  }

  /**
   * Forgets what is too old and tells the others if it is time for that; to be called again and
   * again.
   *
   * @param own how this shard is
   * @param leads whether this node is its primary, which speaks for it
   */
  public void look(Report own, boolean leads) {
    long nowNanos = nanoTime.getAsLong();
    expire(nowNanos);
    Set<String> before = reached;
    if (addressesChanged || !own.logs.equals(ownLogs) || !allSlotsSeen) {
      reach(own);
    }
    // Without a catalog there may be nodes of an earlier release, which expect one a second.
    long intervalNanos =
        registered.isEmpty() || own.isMoving()
            ? TimeUnit.MILLISECONDS.toNanos(REPEAT_MS)
            : repeatNanos();
    if (!leads) {
      told = null;
    } else if (own.isNews(told) || nowNanos - toldNanos >= intervalNanos) {
      told = own;
      toldNanos = nowNanos;
      send(own, reached);
    } else {
      send(own, newReaders(before));
    }
    uninformed.clear();
  }

  private Set<String> newReaders(Set<String> reachedBefore) {
    Set<String> addresses = new HashSet<>();
    if (!reached.equals(reachedBefore)) {
      addresses.addAll(reached);
      addresses.removeAll(reachedBefore);
    }
    uninformed.stream()
        .filter(heard::containsKey)
        .forEach(id -> addresses.addAll(heard.get(id).report.logs));
    return addresses;
  }

  private void send(Report own, Set<String> addresses) {
    if (!addresses.isEmpty()) {
      byte[] message = ReportCodec.encode(own);
      addresses.forEach(address -> messages.send(address, message));
    }
  }

  private void reach(Report own) {
    addressesChanged = false;
    ownLogs = own.logs;
    Set<String> reported = new HashSet<>();
    heard.values().forEach(each -> reported.addAll(each.report.logs));
    Set<String> wanted = new HashSet<>(configured);
    wanted.addAll(reported);
    own.logs.forEach(wanted::remove);
    own.logs.forEach(reported::remove);
    if (!allSlotsSeen && (!heard.isEmpty() || !removed.isEmpty())) {
      SlotSet seen =
          others().stream().map(ShardDescriptor::slots).reduce(own.shard.slots(), SlotSet::plus);
      allSlotsSeen = seen.size() == SlotSet.COUNT;
    }
    publishTargets = Set.copyOf(allSlotsSeen ? reported : wanted);
    wanted.addAll(registered);
    own.logs.forEach(wanted::remove);
    if (!wanted.equals(reached)) {
      reached = Set.copyOf(wanted);
      messages.reach(reached);
    }
  }

  private synchronized void expire(long nowNanos) {
    boolean changed = positionsChanged;
    positionsChanged = false;
    for (Map.Entry<String, Heard> each : heard.entrySet()) {
      Heard last = each.getValue();
      if (last.report.shard.live() && isOld(last, nowNanos)) {
        Report silent =
            new Report(last.report.shard.silent(), last.report.logs, last.report.leaving);
        each.setValue(new Heard(silent, last.atNanos));
        changed = true;
      }
    }
    for (String id : removed) {
      Heard last = heard.get(id);
      if (last != null && !last.report.shard.live()) {
        heard.remove(id);
        addressesChanged = true;
      }
    }
    if (changed) {
      others = null;
    }
  }

  private boolean isOld(Heard heard, long nowNanos) {
    return nowNanos - heard.atNanos >= VALID_MS / REPEAT_MS * repeatNanos();
  }

  private synchronized List<ShardDescriptor> draw() {
    List<ShardDescriptor> drawn =
        heard.values().stream()
            .filter(each -> each.report.isInUse() || !removed.contains(each.report.shard.id()))
            .map(each -> each.report.shard)
            .sorted(Comparator.comparingInt(ClusterNews::firstSlot))
            .toList();
    others = drawn;
    return drawn;
  }

  private static int firstSlot(ShardDescriptor shard) {
    return shard.slots().isEmpty() ? SlotSet.COUNT : shard.slots().ranges().getFirst().first();
  }

  /**
   * A message of another shard's primary.
   *
   * @param ownShard id of this node's shard
   */
  public void received(String ownShard, byte[] message) {
    Report report = ReportCodec.decode(message);
    if (report != null && !report.shard.id().equals(ownShard)) {
      received(report);
    }
  }

  synchronized void received(Report report) {
    long nowNanos = nanoTime.getAsLong();
    Heard last = heard.get(report.shard.id());
    if (last == null
        ? heard.size() >= MAX_SHARDS
        // A primary that was deposed may not know it yet.
        : report.shard.epoch() < last.report.shard.epoch() && !isOld(last, nowNanos)) {
      return;
    }
    heard.put(report.shard.id(), new Heard(report, nowNanos));
    if (last == null
        || !last.report.shard.live()
        || last.report.shard.epoch() != report.shard.epoch()
        || !last.report.shard.nodes().equals(report.shard.nodes())) {
      uninformed.add(report.shard.id());
    }
    if (last == null || report.isNews(last.report)) {
      addressesChanged |= last == null || !report.logs.equals(last.report.logs);
      others = null;
    } else {
      positionsChanged |= report.shard.commitIndex() != last.report.shard.commitIndex();
    }
  }
}
