package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.ShardInfo;
import io.engramdb.node.base.SlotSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** One observation: queries members in parallel rounds until the answers name no new ones. */
final class ClusterSurvey {

  private static final int MAX_PARALLEL_QUERIES = 64;

  /** Sorts the most reliable view of a shard last. */
  private static final Comparator<MemberStatus> RELIABILITY =
      Comparator.comparingLong(MemberStatus::getTerm)
          .thenComparing(MemberStatus::getServing)
          .thenComparing(ClusterSurvey::claimsPrimary);

  private final ClusterConnection connection;
  private final boolean queryVoters;

  // By shard id.
  private final Map<String, Map<String, MemberInfo>> members = new HashMap<>();
  private final Map<String, MemberStatus> views = new HashMap<>();
  private final Map<String, String> announcedSlots = new HashMap<>();

  // By node id.
  private final Map<String, MemberStatus> answers = new ConcurrentHashMap<>();
  private final Map<String, AdminException> failures = new ConcurrentHashMap<>();
  private final Set<String> queried = new HashSet<>();

  ClusterSurvey(ClusterConnection connection, boolean queryVoters) {
    this.connection = connection;
    this.queryVoters = queryVoters;
  }

  ObservedCluster run(MemberStatus seed) {
    answers.put(ClusterConnection.nodeId(seed), seed);
    queried.addAll(answers.keySet());
    try (ExecutorService threads =
        Executors.newFixedThreadPool(MAX_PARALLEL_QUERIES, Thread.ofVirtual().factory())) {
      List<CompletableFuture<Void>> round;
      do {
        answers.values().forEach(this::learn);
        round =
            pendingQueries().stream()
                .map(query -> CompletableFuture.runAsync(query, threads))
                .toList();
        round.forEach(CompletableFuture::join);
      } while (!round.isEmpty());
    }
    List<ObservedShard> shards = new ArrayList<>();
    members.forEach((id, known) -> shards.add(shard(id, known.values())));
    shards.sort(ObservedShard.ORDER);
    SlotSet unknown = SlotSet.ALL;
    for (ObservedShard shard : shards) {
      SlotSet announced = SlotSet.parseOrNone(announcedSlots.getOrDefault(shard.id(), ""));
      unknown = unknown.minus(shard.slots()).minus(shard.moving()).minus(announced);
    }
    return new ObservedCluster(List.copyOf(shards), unknown);
  }

  private void learn(MemberStatus status) {
    for (MemberInfo member : status.getMembersList()) {
      membersOf(status.getShardId()).put(member.getNodeId(), member);
      if (member.getName().equals(status.getName()) && member.getRole() != MemberRole.LOG_VOTER) {
        views.merge(status.getShardId(), status, (a, b) -> RELIABILITY.compare(a, b) >= 0 ? a : b);
      }
    }
    for (ShardInfo other : status.getOtherShardsList()) {
      announcedSlots.put(other.getId(), other.getSlots());
      for (MemberInfo node : other.getDataNodesList()) {
        membersOf(other.getId()).putIfAbsent(node.getNodeId(), node);
      }
    }
  }

  private Map<String, MemberInfo> membersOf(String shard) {
    return members.computeIfAbsent(shard, _ -> new LinkedHashMap<>());
  }

  private List<Runnable> pendingQueries() {
    List<Runnable> queries = new ArrayList<>();
    members.forEach(
        (shard, known) -> {
          MemberStatus view = views.get(shard);
          String locator = view == null ? "" : ClusterConnection.nodeId(view);
          for (MemberInfo member : known.values()) {
            boolean wanted =
                member.getRole() != MemberRole.LOG_VOTER || (queryVoters && view != null);
            if (wanted && queried.add(member.getNodeId())) {
              queries.add(() -> query(member, locator));
            }
          }
        });
    return queries;
  }

  private void query(MemberInfo member, String locator) {
    try {
      answers.put(member.getNodeId(), connection.query(member, locator));
    } catch (AdminException e) {
      failures.put(member.getNodeId(), e);
    }
  }

  private ObservedShard shard(String id, Collection<MemberInfo> known) {
    MemberStatus view = views.get(id);
    if (view == null) {
      view =
          MemberStatus.newBuilder()
              .addAllMembers(known)
              .setSlots(announcedSlots.getOrDefault(id, ""))
              .build();
    } else if (known.stream().anyMatch(member -> failures.containsKey(member.getNodeId()))) {
      view = refreshed(view);
    }
    List<ObservedMember> observed = new ArrayList<>();
    for (MemberInfo member : view.getMembersList()) {
      observed.add(member(member, view));
    }
    return new ObservedShard(
        id,
        SlotSet.parseOrNone(view.getSlots()),
        SlotSet.parseOrNone(view.getMovingSlots()),
        List.copyOf(observed),
        view.getJoiningList(),
        0);
  }

  /** A view from before a failed query may still list a member that has just died as online. */
  private MemberStatus refreshed(MemberStatus view) {
    try {
      return connection.client(ClusterConnection.nodeId(view)).status();
    } catch (AdminException e) {
      return view;
    }
  }

  private ObservedMember member(MemberInfo member, MemberStatus view) {
    boolean primary = !view.getPrimary().isEmpty() && view.getPrimary().equals(member.getName());
    MemberStatus own = answers.get(member.getNodeId());
    if (own != null) {
      boolean up = own.getServing();
      return new ObservedMember(
          member, own, up, up && primary && claimsPrimary(own), up ? "" : own.getState());
    }
    // A member without a usable admin API, such as an older build, is judged by its heartbeats.
    AdminException failure = failures.get(member.getNodeId());
    boolean unreachable =
        failure != null
            && (failure.reason() == Reason.UNAVAILABLE
                || failure.reason() == Reason.DEADLINE_EXCEEDED);
    boolean up = member.getOnline() && !unreachable;
    return new ObservedMember(
        member, null, up, up && primary, failure == null ? "not queried" : failure.getMessage());
  }

  private static boolean claimsPrimary(MemberStatus status) {
    return status.getPrimary().equals(status.getName());
  }
}
