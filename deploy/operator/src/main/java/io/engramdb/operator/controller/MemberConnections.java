package io.engramdb.operator.controller;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.SnapshotDownload;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.operator.api.Ports;
import io.engramdb.operator.inventory.MemberEntry;
import io.engramdb.operator.inventory.ShardEntry;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Connects to the members in the inventory, including those that the cluster does not list. */
final class MemberConnections implements ClusterAccess {
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);

  private record Connection(long process, AdminClient client) {}

  private final InventoryStore store;
  private final Workloads workloads;
  private final AdminLogin login;

  // By member name.
  private final Map<String, Connection> connections = new ConcurrentHashMap<>();
  private final Map<String, ObservedMember> answers = new ConcurrentHashMap<>();

  MemberConnections(InventoryStore store, Workloads workloads, AdminLogin login) {
    this.store = store;
    this.workloads = workloads;
    this.login = login;
  }

  @Override
  public ObservedCluster observe() {
    forgetAnswers();
    AdminCredentials credentials = login.read(store.get());
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      workloads.all(store.get()).stream()
          .map(
              each ->
                  CompletableFuture.runAsync(
                      () -> answers.put(each.member().name(), query(each, credentials)), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
    connections.keySet().stream()
        .filter(name -> !answers.containsKey(name))
        .forEach(this::disconnect);
    return latest();
  }

  void forgetAnswers() {
    answers.clear();
  }

  ObservedCluster latest() {
    return new ObservedCluster(
        store.get().roster().shards().stream()
            .filter(shard -> shard.phase().isInCluster())
            .map(this::shard)
            .toList(),
        SlotSet.NONE);
  }

  Optional<ObservedMember> latest(MemberEntry member) {
    return Optional.ofNullable(answers.get(member.name()));
  }

  private ObservedShard shard(ShardEntry shard) {
    List<ObservedMember> members =
        store.get().roster().membersOf(shard).stream()
            .flatMap(member -> latest(member).stream())
            .toList();
    MemberStatus view =
        new ObservedShard(shard.id(), SlotSet.NONE, SlotSet.NONE, members, List.of(), 0)
            .primaryStatus();
    return new ObservedShard(
        shard.id(),
        SlotSet.parseOrNone(view.getSlots()),
        SlotSet.parseOrNone(view.getMovingSlots()),
        members,
        view.getJoiningList(),
        0);
  }

  private ObservedMember query(Workload workload, AdminCredentials credentials) {
    MemberEntry member = workload.member();
    MemberInfo info =
        MemberInfo.newBuilder()
            .setName(member.name())
            .setNodeId(member.nodeId())
            .setZone(member.position().zone())
            .setRole(member.position().role())
            .setHost(workload.inventory().site().host(member))
            .build();
    try {
      MemberStatus status =
          connect(info, workload.pod(), credentials).status().toBuilder()
              .setPid(workload.pod().process())
              .build();
      if (!status.getName().equals(member.name())) {
        throw new IOException(status.getName() + " answers at its address");
      }
      boolean up = status.getServing() && !status.getPrimary().isEmpty();
      return new ObservedMember(
          info,
          status,
          up,
          up && status.getState().equals("leading"),
          up ? "" : status.getServing() ? "knows no primary" : status.getState());
    } catch (AdminException | IOException e) {
      disconnect(member.name());
      return new ObservedMember(
          info, null, false, false, workload.failure().orElse(String.valueOf(e.getMessage())));
    }
  }

  private AdminClient connect(MemberInfo member, PodState pod, AdminCredentials credentials)
      throws IOException {
    if (!pod.isServerRunning()) {
      throw new IOException("its server is not running");
    }
    Connection known = connections.get(member.getName());
    if (known != null && known.process == pod.process()) {
      return known.client;
    }
    disconnect(member.getName());
    // Another pod may have the old address, and must not receive the password.
    if (!pod.hasAddress(InetAddress.getByName(member.getHost()))) {
      throw new IOException("DNS still has its previous address");
    }
    AdminClient client = AdminClient.connect(member.getHost(), Ports.ADMIN, credentials);
    connections.put(member.getName(), new Connection(pod.process(), client));
    return client;
  }

  @Override
  public void call(ObservedMember member, Consumer<AdminClient> call) {
    call.accept(client(member));
  }

  @Override
  public Backup backUp(ObservedMember member, long minIndex, SnapshotStore target, Duration timeout)
      throws IOException {
    return SnapshotDownload.publish(client(member), minIndex, target, timeout);
  }

  private AdminClient client(ObservedMember member) {
    return requireNonNull(connections.get(member.name())).client;
  }

  ServerAddress clientAddress(ObservedMember member) {
    AdminCredentials credentials = login.read(store.get());
    return new ServerAddress(
        member.info().getHost(),
        Ports.CLIENT,
        credentials.tls(),
        credentials.authority(),
        credentials.user(),
        credentials.password());
  }

  /** Sends commands that the admin API lacks. An error reply fails with OPERATION_FAILED. */
  void onClientPort(ObservedMember member, Consumer<MemberClient> commands) {
    try (MemberClient client = new MemberClient(clientAddress(member), COMMAND_TIMEOUT)) {
      commands.accept(client);
    } catch (AdminException e) {
      throw e.getCause() instanceof RespClient.ErrorReply
          ? new AdminException(Reason.OPERATION_FAILED, e.getMessage())
          : e;
    }
  }

  private void disconnect(String member) {
    Connection connection = connections.remove(member);
    if (connection != null) {
      connection.client.close();
    }
  }

  @Override
  public void close() {
    connections.keySet().forEach(this::disconnect);
    login.close();
  }
}
