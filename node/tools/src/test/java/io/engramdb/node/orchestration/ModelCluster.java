package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.CatalogInfo;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.RegionStatus;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.snapshot.store.SnapshotStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A cluster in memory that asserts the reconciler's rules on every change. */
@NullMarked
final class ModelCluster implements Provisioner, ClusterAccess {

  static final long SLOT_BYTES = 1000;

  static final class Node {
    final String name;
    final Position position;
    final Group group;
    final Set<Condition> conditions = EnumSet.of(Condition.STOPPED, Condition.NO_LOG);
    Phase phase = Phase.NEW;
    @Nullable String replaces;
    int starts;

    /** Observations until it has caught up. */
    int lag;

    /** What it reports as loaded in its next answers. It is up after the last. */
    final Queue<Long> loading = new ArrayDeque<>();

    Node(String name, Position position, Group group) {
      this.name = name;
      this.position = position;
      this.group = group;
    }

    boolean runs() {
      return !conditions.contains(Condition.STOPPED);
    }
  }

  static final class Group {
    final List<Node> nodes = new ArrayList<>();
    final Set<String> voters = new HashSet<>();
    Phase phase = Phase.NEW;
    SlotSet slots = SlotSet.NONE;
    String primary = "";
    long heapBytes;
    boolean inCatalog = true;

    boolean hasQuorum() {
      return nodes.stream().filter(node -> node.runs() && voters.contains(node.name)).count()
          > voters.size() / 2;
    }
  }

  final Map<String, Group> groups = new LinkedHashMap<>();
  final Map<String, Node> nodes = new LinkedHashMap<>();
  String home;
  int indexPercent;
  long maxMemoryBytes;

  /** Runs after each change, before the reconciler learns of it. */
  Runnable afterChange = () -> {};

  Supplier<Duration> cpuTime = () -> Duration.ZERO;

  int failingTransfers;

  /** How many requests to warm up are answered as pending. */
  int pendingWarmUps;

  int awaitedReaders;
  int openTransactions;
  RegionStatus region = RegionStatus.getDefaultInstance();

  private Goal.Layout layout;
  private int names;

  ModelCluster(Goal.Layout layout) {
    this.layout = layout;
    for (int i = 0; i < layout.shards(); i++) {
      start(createShard());
    }
    int index = 0;
    for (Group group : groups.values()) {
      group.slots = SlotSet.share(index++, groups.size());
      group.phase = Phase.ACTIVE;
    }
    home = groups.keySet().iterator().next();
  }

  Goal desire(Goal.Layout desired) {
    layout = desired;
    groups.values().stream()
        .filter(group -> group.heapBytes < desired.heapBytes())
        .forEach(this::resize);
    return new Goal(true, true, desired);
  }

  private void resize(Group group) {
    assertTrue(group.slots.size() * SLOT_BYTES <= layout.maxDataBytes(), "the data fits");
    group.heapBytes = layout.heapBytes();
    group.nodes.stream()
        .filter(node -> node.position.role() == MemberRole.DATA)
        .forEach(node -> node.conditions.add(Condition.OLD_SETTINGS));
  }

  @Override
  public List<Shard> inventory() {
    List<Shard> shards = new ArrayList<>();
    groups.forEach(
        (name, group) ->
            shards.add(
                new Shard(
                    name,
                    name,
                    group.phase,
                    group.heapBytes,
                    group.nodes.stream()
                        .map(
                            node ->
                                new Member(
                                    node.name,
                                    node.position,
                                    node.name,
                                    node.phase,
                                    node.replaces,
                                    Set.copyOf(node.conditions)))
                        .toList())));
    return shards;
  }

  @Override
  public ObservedCluster observe() {
    List<ObservedShard> shards = new ArrayList<>();
    groups.forEach(
        (name, group) -> {
          List<String> eligible =
              group.nodes.stream()
                  .filter(
                      node ->
                          group.hasQuorum()
                              && node.runs()
                              && group.voters.contains(node.name)
                              && node.position.role() == MemberRole.DATA)
                  .map(node -> node.name)
                  .toList();
          if (!eligible.contains(group.primary)) {
            group.primary = eligible.isEmpty() ? "" : eligible.getLast();
          }
          shards.add(
              new ObservedShard(
                  name,
                  group.slots,
                  SlotSet.NONE,
                  group.nodes.stream().map(this::answer).toList(),
                  List.of(),
                  0));
        });
    return new ObservedCluster(shards, SlotSet.NONE);
  }

  private ObservedMember answer(Node node) {
    boolean primary = node.name.equals(node.group.primary);
    node.lag = primary ? 0 : Math.max(0, node.lag - 1);
    Long loadedBytes = node.loading.poll();
    MemberStatus.Builder status =
        MemberStatus.newBuilder()
            .setPid(node.starts)
            .setAwaitedReaders(primary ? 0 : awaitedReaders)
            .setOpenTransactions(openTransactions)
            .setLoadedBytes(loadedBytes == null ? 0 : loadedBytes)
            .setRegion(region)
            .setMaxMemoryBytes(maxMemoryBytes)
            .setCommitIndex(10L - node.lag)
            .setAppliedIndex(10L - node.lag)
            .setUsedMemoryBytes(node.group.slots.size() * SLOT_BYTES)
            .setCatalog(CatalogInfo.newBuilder().setActive(true).setHomeShard(home));
    node.group.voters.forEach(name -> status.addMembersBuilder().setName(name));
    return new ObservedMember(
        MemberInfo.newBuilder().setName(node.name).setRole(node.position.role()).build(),
        status.build(),
        node.runs() && loadedBytes == null,
        primary,
        "");
  }

  private Node newNode(Group group, Position position, int index) {
    Node node = new Node("member-" + ++names, position, group);
    nodes.put(node.name, node);
    group.nodes.add(index, node);
    return node;
  }

  @Override
  public List<String> createShard() {
    Group group = new Group();
    group.heapBytes = layout.heapBytes();
    groups.put("shard-" + ++names, group);
    for (Position position : layout.positions()) {
      Node node = newNode(group, position, group.nodes.size());
      node.phase = Phase.ACTIVE;
      group.voters.add(node.name);
    }
    afterChange.run();
    return List.copyOf(group.voters);
  }

  @Override
  public void setShardPhase(String shard, Phase phase, long timeMs) {
    assertTrue(phase != Phase.LEAVING || !shard.equals(home), "the home shard stays");
    groups.get(shard).phase = phase;
    afterChange.run();
  }

  @Override
  public void resizeShard(String shard) {
    resize(groups.get(shard));
    afterChange.run();
  }

  @Override
  public void archiveLogs() {
    afterChange.run();
  }

  @Override
  public void deleteShard(String shard) {
    Group group = groups.get(shard);
    assertTrue(group.slots.isEmpty() && !group.inCatalog, "only a removed shard is deleted");
    group.phase = Phase.DELETING;
    group.nodes.forEach(
        node -> node.conditions.addAll(List.of(Condition.STOPPED, Condition.NO_LOG)));
    afterChange.run();
    groups.remove(shard);
    nodes.values().removeAll(group.nodes);
    afterChange.run();
  }

  @Override
  public String createMember(String shard, Position position) {
    Group group = groups.get(shard);
    assertTrue(
        group.nodes.stream().allMatch(node -> node.phase == Phase.ACTIVE), "one change at a time");
    Node node = newNode(group, position, group.nodes.size());
    afterChange.run();
    return node.name;
  }

  @Override
  public String createSuccessor(String member) {
    Node lost = nodes.remove(member);
    Node successor = newNode(lost.group, lost.position, lost.group.nodes.indexOf(lost));
    successor.replaces = member;
    lost.group.nodes.remove(lost);
    assertTrue(lost.conditions.contains(Condition.NO_LOG) && lost.group.hasQuorum());
    afterChange.run();
    return successor.name;
  }

  @Override
  public void setPhase(String member, Phase phase) {
    nodes.get(member).phase = phase;
    afterChange.run();
  }

  @Override
  public void deleteMember(String member) {
    Node node = nodes.remove(member);
    assertFalse(node.group.voters.contains(member), "a voter is never deleted");
    node.group.nodes.remove(node);
    afterChange.run();
  }

  @Override
  public void start(List<String> members) {
    for (String name : members) {
      Node node = nodes.get(name);
      assertFalse(
          node.conditions.contains(Condition.NO_LOG)
              && node.group.phase != Phase.NEW
              && node.group.voters.contains(name),
          "a voter never gets a second log");
      node.conditions.clear();
      node.starts++;
      node.lag = 3;
      afterChange.run();
    }
  }

  @Override
  public void restart(String name) {
    Group group = nodes.get(name).group;
    assertTrue(
        group.nodes.stream().allMatch(node -> node.runs() && node.lag == 0), "all have caught up");
    assertTrue(
        group.nodes.size() == 1 || !group.primary.equals(name), "a primary hands over first");
    nodes.get(name).conditions.add(Condition.STOPPED);
    afterChange.run();
    start(List.of(name));
  }

  @Override
  public Duration cpuTime(long pid) {
    return cpuTime.get();
  }

  @Override
  public String failure(String member) {
    return "killed";
  }

  private void change(ObservedMember primary, Consumer<Group> change) {
    Node node = nodes.get(primary.name());
    if (!node.runs() || !node.group.hasQuorum()) {
      throw new AdminException(Reason.UNAVAILABLE, "no primary");
    }
    change.accept(node.group);
    afterChange.run();
  }

  @Override
  public boolean warmUp(ObservedMember successor) {
    return pendingWarmUps-- > 0;
  }

  @Override
  public void failover(ObservedMember primary, String target, Duration timeout) {
    if (failingTransfers > 0) {
      failingTransfers--;
      throw new AdminException(Reason.OPERATION_FAILED, target + " did not take over");
    }
    change(primary, group -> group.primary = target);
  }

  @Override
  public void importSlots(ObservedMember primary, SlotSet slots, Duration timeout) {
    change(
        primary,
        target -> {
          groups.values().forEach(group -> group.slots = group.slots.minus(slots));
          target.slots = target.slots.plus(slots);
          assertEquals(Phase.ACTIVE, target.phase);
          assertTrue(
              target.nodes.stream()
                  .noneMatch(node -> node.conditions.contains(Condition.OLD_SETTINGS)),
              "the heap grows first");
        });
  }

  @Override
  public void addMember(ObservedMember primary, String name, Duration timeout) {
    change(primary, group -> group.voters.add(name));
  }

  @Override
  public void removeMember(ObservedMember primary, String name, Duration timeout) {
    change(
        primary,
        group -> {
          group.voters.remove(name);
          assertTrue(
              group.voters.size() >= Math.min(3, layout.positions().size()),
              "additions come first");
        });
  }

  @Override
  public void replaceMember(
      ObservedMember primary, String lost, String successor, boolean force, Duration timeout) {
    addMember(primary, successor, timeout);
    removeMember(primary, lost, timeout);
  }

  @Override
  public void removeShard(ObservedMember homePrimary, String shardId, Duration timeout) {
    change(homePrimary, _ -> groups.get(shardId).inCatalog = false);
  }

  @Override
  public long[] slotBytes(ObservedMember member, Duration timeout) {
    long[] bytes = new long[SlotSet.COUNT];
    SlotSet owned = nodes.get(member.name()).group.slots;
    Arrays.setAll(bytes, slot -> owned.contains(slot) ? SLOT_BYTES * (100 - indexPercent) / 100 : 0);
    return bytes;
  }

  @Override
  public void call(ObservedMember member, Consumer<AdminClient> call) {
    throw new AssertionError("the model has no connections");
  }

  @Override
  public Backup backUp(
      ObservedMember member, long minIndex, SnapshotStore store, Duration timeout) {
    throw new AssertionError("the model has no snapshots");
  }
}
