package io.engramdb.node.orchestration.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.engramdb.node.admin.BackupRecord;
import io.engramdb.node.admin.RespStatus;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.replication.RespClient;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Asks every member of a local cluster how it is, all at once and each for a bounded time. It uses
 * the client ports and the status files of log voters, which spare the members from loading gRPC.
 */
final class ClusterProbe {

  /** How long one member may take to answer. */
  private static final int TIMEOUT_MS = 1500;

  /** A voter writes its status every second; older than this it is not alive. */
  private static final long MAX_STATUS_AGE_MS = 5000;

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String LEADING = "leading";

  private final ClusterDirectory directory;
  private final ClusterFile cluster;

  ClusterProbe(ClusterDirectory directory, ClusterFile cluster) {
    this.directory = directory;
    this.cluster = cluster;
  }

  ObservedCluster ask() {
    Map<ClusterMember, ObservedMember> answers = new ConcurrentHashMap<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      cluster.members().stream()
          .map(
              member -> CompletableFuture.runAsync(() -> answers.put(member, ask(member)), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
    return new ObservedCluster(
        cluster.currentShards().stream()
            .map(
                shard -> shard(shard, cluster.membersOf(shard).stream().map(answers::get).toList()))
            .toList(),
        SlotSet.NONE);
  }

  private ObservedShard shard(ShardEntry shard, List<ObservedMember> members) {
    MemberStatus view =
        members.stream()
            .filter(
                member ->
                    member.primary() || (member.up() && member.info().getRole() == MemberRole.DATA))
            .max(
                Comparator.comparing(ObservedMember::primary)
                    .thenComparing(ObservedMember::appliedIndex))
            .map(ObservedMember::answer)
            .orElse(MemberStatus.newBuilder().setSlots(shard.lastSlots()).build());
    long backupMs =
        cluster.membersOf(shard).stream()
            .mapToLong(member -> BackupRecord.read(directory.of(member)))
            .max()
            .orElse(0);
    return new ObservedShard(
        shard.id(),
        SlotSet.parseOrNone(view.getSlots()),
        SlotSet.parseOrNone(view.getMovingSlots()),
        members,
        List.of(),
        backupMs);
  }

  private ObservedMember ask(ClusterMember member) {
    MemberInfo info =
        MemberInfo.newBuilder()
            .setName(member.name())
            .setNodeId(member.nodeId())
            .setZone(member.zone())
            .setRole(member.position().role())
            .setHost(member.host())
            .setClientPort(member.port())
            .setLogPort(member.logPort())
            .build();
    Optional<ProcessHandle> process = new MemberProcess(directory, member).findRunning();
    if (process.isEmpty()) {
      return new ObservedMember(info, null, false, false, "no process");
    }
    MemberStatus.Builder status =
        MemberStatus.newBuilder()
            .setName(member.name())
            .setPid(process.get().pid())
            .setTerm(-1)
            .setCommitIndex(-1)
            .setAppliedIndex(-1);
    String problem;
    try {
      problem = member.keepsSnapshots() ? askServer(member, status) : readStatus(member, status);
    } catch (NoSuchFileException e) {
      problem = "has not reported yet";
    } catch (ConnectException e) {
      problem = "its port is not open";
    } catch (IOException e) {
      problem = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    }
    return new ObservedMember(
        info, status.build(), problem.isEmpty(), status.getState().equals(LEADING), problem);
  }

  /** Fills in the status. Returns why the member is not up, or an empty string. */
  private String askServer(ClusterMember member, MemberStatus.Builder status) throws IOException {
    try (RespClient client =
        RespClient.connect(directory.address(member, cluster.settings()), TIMEOUT_MS)) {
      MemberStatus answer = RespStatus.ask(client);
      long pid = status.getPid();
      status.clear().mergeFrom(answer).setName(member.name()).setPid(pid);
      if (!cluster.settings().clusterEnabled()) {
        status.setSlots(cluster.shardOf(member).lastSlots());
      }
      String state = status.getState();
      // A node that rebuilds, resolves or waits out an old lease serves nothing just now.
      if (!state.equals(LEADING) && !state.equals("following")) {
        return state;
      }
      return member.holdsData() && cluster.shards().size() > 1 && !knowsAllShards(client)
          ? "has not heard of every shard yet"
          : "";
    }
  }

  private static boolean knowsAllShards(RespClient client) throws IOException {
    return String.valueOf(client.call("CLUSTER", "INFO"))
        .contains("cluster_slots_assigned:" + SlotSet.COUNT + "\r");
  }

  private String readStatus(ClusterMember member, MemberStatus.Builder status) throws IOException {
    JsonNode file = JSON.readTree(Files.readAllBytes(directory.statusFile(member)));
    long ageMs = System.currentTimeMillis() - file.path("writtenMs").asLong();
    if (file.path("pid").asLong() != status.getPid() || ageMs > MAX_STATUS_AGE_MS) {
      return "has not reported for " + ageMs + " ms";
    }
    status
        .setTerm(file.path("term").asLong(-1))
        .setCommitIndex(file.path("commitIndex").asLong(-1));
    return file.path("leader").isTextual() ? "" : "knows no leader";
  }
}
