package io.engramdb.node.peer;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.txlog.api.ClusterMessages;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the shards of a cluster tell each other: which slots each has, its data nodes, and which of
 * them is the primary. The primary tells it to every data node of the other shards, as soon as
 * something changes and otherwise once a second. So each node can send clients to the right place.
 *
 * <p>Nothing that is told here decides who serves a slot: a shard's own log does. What is outdated
 * costs a client one more redirect. Shard thread only, but for {@link #takes} and {@link #others}.
 */
public final class ClusterNews {

  /** First byte of a message. */
  public static final byte TYPE = 0x40;

  /** How often a primary says again what has not changed, milliseconds. */
  static final long REPEAT_MS = 1000;

  /** How long its word counts, milliseconds. */
  static final long VALID_MS = 5 * REPEAT_MS;

  /** Shards that are remembered; a message of one more is dropped. */
  static final int MAX_SHARDS = 1024;

  private static final Logger LOG = LoggerFactory.getLogger(ClusterNews.class);

  private final ClusterMessages messages;
  private final Set<String> configured;
  private final LongSupplier nanoTime;

  private final Map<String, Heard> heard = new TreeMap<>();
  private Set<String> reached = Set.of();
  private Set<String> publishTargets = Set.of();
  private boolean allSlotsSeen;
  private volatile List<ShardDescriptor> others = List.of();
  private @Nullable Report told;
  private long toldNanos;

  /**
   * What is told of a shard.
   *
   * @param logs addresses of its data nodes' logs, where they hear messages
   * @param leaving slots that it has given up for another shard, which has not taken them yet
   */
  public record Report(ShardDescriptor shard, List<String> logs, @Nullable Move leaving) {

    /** Whether somebody has to hear of it at once. */
    boolean isNews(@Nullable Report before) {
      return before == null
          || !logs.equals(before.logs)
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
    return others;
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
    reach(own);
    expire(nowNanos);
    if (!leads) {
      told = null;
      return;
    }
    boolean again = nowNanos - toldNanos >= TimeUnit.MILLISECONDS.toNanos(REPEAT_MS);
    if (reached.isEmpty() || !(again || own.isNews(told))) {
      return;
    }
    told = own;
    toldNanos = nowNanos;
    byte[] message = encode(own);
    reached.forEach(address -> messages.send(address, message));
  }

  private void reach(Report own) {
    Set<String> reported = new TreeSet<>();
    heard.values().forEach(each -> reported.addAll(each.report.logs));
    Set<String> wanted = new TreeSet<>(configured);
    wanted.addAll(reported);
    own.logs.forEach(wanted::remove);
    own.logs.forEach(reported::remove);
    if (!allSlotsSeen && !others.isEmpty()) {
      SlotSet seen =
          others.stream().map(ShardDescriptor::slots).reduce(own.shard.slots(), SlotSet::plus);
      allSlotsSeen = seen.size() == SlotSet.COUNT;
    }
    publishTargets = allSlotsSeen ? reported : wanted;
    if (!wanted.equals(reached)) {
      reached = Set.copyOf(wanted);
      messages.reach(reached);
    }
  }

  private void expire(long nowNanos) {
    boolean changed = false;
    for (Map.Entry<String, Heard> each : heard.entrySet()) {
      Heard last = each.getValue();
      if (last.report.shard.live() && isOld(last, nowNanos)) {
        Report silent =
            new Report(last.report.shard.silent(), last.report.logs, last.report.leaving);
        each.setValue(new Heard(silent, last.atNanos));
        changed = true;
      }
    }
    if (changed) {
      draw();
    }
  }

  private static boolean isOld(Heard heard, long nowNanos) {
    return nowNanos - heard.atNanos >= TimeUnit.MILLISECONDS.toNanos(VALID_MS);
  }

  private void draw() {
    others =
        heard.values().stream()
            .map(each -> each.report.shard)
            .sorted(Comparator.comparingInt(ClusterNews::firstSlot))
            .toList();
  }

  private static int firstSlot(ShardDescriptor shard) {
    return shard.slots().isEmpty() ? SlotSet.COUNT : shard.slots().ranges().getFirst().first();
  }

  /** Whether a message of another shard is meant for {@link #received}. */
  public static boolean takes(byte[] message) {
    return message.length > 0 && message[0] == TYPE;
  }

  /**
   * A message of another shard's primary.
   *
   * @param ownShard id of this node's shard
   */
  public void received(String ownShard, byte[] message) {
    Report report = decode(message);
    if (report == null || report.shard.id().equals(ownShard)) {
      return;
    }
    long nowNanos = nanoTime.getAsLong();
    Heard last = heard.get(report.shard.id());
    if (last == null
        ? heard.size() >= MAX_SHARDS
        // A primary that was deposed may not know it yet.
        : report.shard.epoch() < last.report.shard.epoch() && !isOld(last, nowNanos)) {
      return;
    }
    heard.put(report.shard.id(), new Heard(report, nowNanos));
    draw();
  }

  // --- the bytes: TYPE, then what DataOutputStream makes of each field in turn

  static byte[] encode(Report report) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ShardDescriptor shard = report.shard;
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(TYPE);
      out.writeUTF(shard.id());
      out.writeUTF(shard.slots().toString());
      out.writeUTF(shard.primary() == null ? "" : shard.primary().id());
      out.writeBoolean(shard.live());
      out.writeLong(shard.epoch());
      out.writeLong(shard.commitIndex());
      out.writeShort(shard.nodes().size());
      for (ClusterNode node : shard.nodes()) {
        out.writeUTF(node.id());
        out.writeUTF(node.ip());
        out.writeUTF(node.hostname());
        out.writeShort(node.port());
        out.writeShort(node.busPort());
        out.writeUTF(node.zone());
        out.writeBoolean(node.online());
      }
      out.writeShort(report.logs.size());
      for (String log : report.logs) {
        out.writeUTF(log);
      }
      Move leaving = report.leaving;
      out.writeBoolean(leaving != null);
      if (leaving != null) {
        out.writeUTF(leaving.slots().toString());
        out.writeUTF(leaving.shard());
        out.writeUTF(leaving.id());
      }
      // Earlier releases stop reading here, and move slots over the addresses above.
      for (ClusterNode node : shard.nodes()) {
        node.announced().writeTo(out);
      }
    } catch (IOException impossible) {
      throw new IllegalStateException(impossible);
    }
    return bytes.toByteArray();
  }

  static @Nullable Report decode(byte[] message) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(message))) {
      in.readByte();
      String id = in.readUTF();
      SlotSet slots = SlotSet.parseOrNone(in.readUTF());
      String primaryId = in.readUTF();
      boolean live = in.readBoolean();
      long epoch = in.readLong();
      long commitIndex = in.readLong();
      List<ClusterNode> nodes = new ArrayList<>();
      for (int left = in.readUnsignedShort(); left > 0; left--) {
        ClusterNode node =
            new ClusterNode(
                in.readUTF(),
                in.readUTF(),
                in.readUTF(),
                in.readUnsignedShort(),
                in.readUnsignedShort(),
                in.readUTF(),
                in.readBoolean());
        nodes.add(node);
      }
      List<String> logs = new ArrayList<>();
      for (int left = in.readUnsignedShort(); left > 0; left--) {
        logs.add(in.readUTF());
      }
      Move leaving =
          in.readBoolean()
              ? new Move(SlotSet.parseOrNone(in.readUTF()), in.readUTF(), in.readUTF())
              : null;
      if (in.available() > 0) {
        for (int i = 0; i < nodes.size(); i++) {
          nodes.set(i, nodes.get(i).announcing(Endpoint.readFrom(in)));
        }
      }
      ClusterNode primary =
          nodes.stream().filter(node -> node.id().equals(primaryId)).findFirst().orElse(null);
      return new Report(
          new ShardDescriptor(
              id, slots, nodes, primary, live && primary != null, epoch, commitIndex),
          List.copyOf(logs),
          leaving);
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("another shard sent {} bytes that describe none: {}", message.length, e.toString());
      return null;
    }
  }
}
