package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.BackupRecord;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/** Reaches the members of a local cluster with the addresses and credentials in its directory. */
record LocalAccess(ClusterDirectory files) implements ClusterAccess {

  @Override
  public ObservedCluster observe() {
    return ObservedCluster.confirmed(new ClusterProbe(files, files.read())::ask);
  }

  /** Uses a member's certificate, which identifies the caller if there is no password. */
  AdminCredentials credentials(String member) {
    ClusterSettings settings = files.read().settings();
    return new AdminCredentials(
        settings.user(),
        settings.password(),
        settings.tls(),
        CertificateMaker.authorityFile(files.tls()),
        CertificateMaker.certificateFile(files.tls(), member),
        CertificateMaker.keyFile(files.tls(), member));
  }

  @Override
  public void call(ObservedMember member, Consumer<AdminClient> call) {
    HostPort address = new HostPort(member.info().getHost(), member.info().getClientPort());
    try (AdminClient client =
        AdminClient.connect(address.host(), address.port(), credentials(member.name()))) {
      call.accept(client);
    }
  }

  private void callOrFallBack(
      ObservedMember member, Consumer<AdminClient> call, Consumer<RespAdmin> fallback) {
    try {
      call(member, call);
    } catch (AdminException e) {
      if (e.reason() != Reason.NO_ADMIN_API) {
        throw e;
      }
      ClusterFile cluster = files.read();
      fallback.accept(
          new RespAdmin(files.address(cluster.requireMember(member.name()), cluster.settings())));
    }
  }

  @Override
  public void failover(ObservedMember primary, String target, Duration timeout) {
    callOrFallBack(
        primary,
        client -> client.failover(target, timeout),
        resp -> resp.failover(files.read().requireMember(target)));
  }

  @Override
  public void importSlots(ObservedMember primary, SlotSet slots, Duration timeout) {
    Runnable move =
        () ->
            callOrFallBack(
                primary,
                client -> client.importSlots(slots.toString(), timeout),
                resp -> resp.importSlots(slots));
    ClusterFile cluster = files.read();
    ClusterSettings settings = cluster.settings();
    String password = settings.password();
    if (password == null || !new Processes(files, cluster, _ -> {}).includeEarlierRelease()) {
      move.run();
      return;
    }
    // That release has no tokens. CONFIG GET shows the password, so it is set only for the move.
    new RespAdmin(files.address(cluster.requireMember(primary.name()), settings))
        .withLogin(Objects.requireNonNullElse(settings.user(), ""), password, move);
  }

  @Override
  public void replaceMember(
      ObservedMember primary, String lost, String successor, boolean force, Duration timeout) {
    callOrFallBack(
        primary,
        client -> client.replaceMember(lost, successor, force, timeout),
        resp -> resp.replaceMember(lost, successor));
  }

  @Override
  public Backup backUp(ObservedMember member, long minIndex, SnapshotStore store, Duration timeout)
      throws IOException {
    ClusterSnapshot snapshot = snapshotOf(member);
    long takenMs = snapshot.make(minIndex, timeout);
    return new Backup(snapshot.publish(store), takenMs);
  }

  ClusterSnapshot snapshotOf(ObservedMember member) {
    ClusterFile cluster = files.read();
    return new ClusterSnapshot(files, cluster.settings(), cluster.requireMember(member.name()));
  }

  @Override
  public void recordBackup(ObservedMember member, long takenMs) {
    try {
      BackupRecord.advance(files.of(files.read().requireMember(member.name())), takenMs);
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "cannot record the backup", e);
    }
  }
}
