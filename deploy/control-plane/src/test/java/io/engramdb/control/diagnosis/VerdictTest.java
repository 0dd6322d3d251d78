package io.engramdb.control.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.control.platform.Topology;
import io.engramdb.control.platform.Topology.MemberRole;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.doctor.Observation;
import io.engramdb.node.doctor.Outcome;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Judges a shard with the data nodes "a" and "b" and the log voter "c". */
class VerdictTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
  private static final Instant CREATED = NOW.minus(Duration.ofDays(9));
  private static final Examination HEALTHY = examination(_ -> {});

  @Test
  void isSafeOnlyWithoutAnyWarning() {
    Verdict safe = judge(HEALTHY, false, shard("a", ""));
    assertEquals(Outcome.PASS, safe.status());
    assertEquals(List.of(), safe.problems());
    Verdict oneMachine = judge(status -> status.getDiagnosticsBuilder().setMachineId("same"));
    assertEquals(Outcome.WARN, oneMachine.status());
    assertEquals(List.of("one machine"), labels(oneMachine));
  }

  @Test
  void aBackupFailsAtTheDoctorsAge() {
    assertEquals(List.of(), labels(judge(status -> backedUp(status, 26))));
    Verdict.Problem old = judge(status -> backedUp(status, 27)).problems().getFirst();
    assertEquals(Outcome.FAIL, old.status());
    assertEquals("Shard 0001: the newest verified backup is 27 hours old.", old.cause());
    assertEquals("Take a snapshot.", old.nextStep());
  }

  @Test
  void aNewClusterIsNotRed() {
    Verdict.Problem due =
        judge(
                status ->
                    status
                        .setVerifiedBackupUnixMs(0)
                        .getDiagnosticsBuilder()
                        .setDailyBackupWindow("03:00-04:00"))
            .problems()
            .getFirst();
    assertEquals(List.of(Outcome.WARN, "backup scheduled"), List.of(due.status(), due.label()));
    assertTrue(due.cause().endsWith("daily window, 03:00-04:00 UTC."), due::cause);

    Examination unscheduled =
        examination(
            status ->
                status
                    .setVerifiedBackupUnixMs(0)
                    .getDiagnosticsBuilder()
                    .setDailyBackupEnabled(false));
    Topology topology = new Topology(NOW, List.of(shard("a", "")));
    Verdict.Evidence young =
        new Verdict.Evidence(topology, unscheduled, NOW.minusSeconds(3600), false, name -> name);
    assertEquals(Outcome.WARN, Verdict.of(young).status());
    assertEquals(Outcome.FAIL, judge(unscheduled, false, shard("a", "")).status());

    List<Topology.Member> alone = shard("a", "").members().subList(0, 1);
    Verdict singleNode = judge(HEALTHY, false, new Topology.Shard("0001", "id", "0-16383", alone));
    assertEquals(Outcome.WARN, singleNode.status());
    assertEquals(List.of("low redundancy", "one machine"), labels(singleNode));
  }

  @Test
  void aNodeThatStartsIsRedOnlyIfDataIsUnavailable() {
    Verdict restarting = judge(HEALTHY, false, restarting(shard("a", "b"), "b"));
    assertEquals(Outcome.WARN, restarting.status());
    assertEquals(List.of("node starting"), labels(restarting));
    assertEquals(
        "Node shop-b is not serving: loading after a restart.",
        restarting.problems().getFirst().cause());
    assertEquals(List.of("node starting"), labels(judge(HEALTHY, true, shard("a", "b"))));
    assertEquals(
        List.of("node down"), labels(judge(HEALTHY, false, restarting(shard("a", "bc"), "b"))));
    assertEquals(
        List.of("unavailable"), labels(judge(HEALTHY, false, restarting(shard("", "b"), "b"))));
  }

  @Test
  void theLastExaminationStandsWhileTheNextOneRuns() {
    AtomicReference<Instant> now = new AtomicReference<>(NOW);
    InstantSource time = now::get;
    Examiner examiner = new Examiner(time.withZone(ZoneOffset.UTC));
    CompletableFuture<ClusterAccess> connection = new CompletableFuture<>();
    Supplier<ClusterAccess> refused =
        CompletableFuture.<ClusterAccess>failedFuture(new IOException())::join;
    while (examiner.latest("id", refused).equals(Examination.PENDING)) {
      Thread.onSpinWait();
    }
    now.set(NOW.plus(Duration.ofHours(5)));
    assertEquals(
        NOW, judge(examiner.latest("id", connection::join), false, shard("a", "")).checkedTime());
    connection.cancel(false);
  }

  @Test
  void theFirstExaminationNeedsNoRequestAndRunsOnce() {
    Examiner examiner = new Examiner(Clock.fixed(NOW, ZoneOffset.UTC));
    AtomicInteger connections = new AtomicInteger();
    Supplier<ClusterAccess> refused =
        () -> {
          connections.incrementAndGet();
          throw new IllegalStateException("refused");
        };
    while (connections.get() == 0) {
      examiner.examineOnce("id", refused);
    }
    while (examiner.latest("id", refused).equals(Examination.PENDING)) {
      Thread.onSpinWait();
    }
    examiner.examineOnce("id", refused);
    assertEquals(1, connections.get());
  }

  @Test
  void anOutageComesFirstAndNamesItsNodes() {
    Examination noBackup = examination(status -> backedUp(status, 27));
    Verdict degraded = judge(noBackup, false, shard("b", "a"));
    assertEquals(List.of("node down", "no recent backup"), labels(degraded));
    assertEquals("Node shop-a is not serving: no process.", degraded.problems().getFirst().cause());
    for (Examination examination : List.of(noBackup, Examination.PENDING)) {
      Verdict outage = judge(examination, false, shard("", "ab"));
      assertEquals(List.of("unavailable"), labels(outage));
      assertEquals(
          "Shard 0001 has no primary. Nodes shop-a and shop-b are not serving: no process.",
          outage.problems().getFirst().cause());
      assertTrue(outage.problems().getFirst().nextStep().endsWith("read its log."));
    }
  }

  @Test
  void failuresPrecedeWarningsAndNoStepNeedsTheCommandLine() {
    Verdict verdict =
        judge(
            status ->
                status
                    .setUsedMemoryBytes(100)
                    .setVerifiedBackupUnixMs(0)
                    .setArchiveState("off")
                    .getDiagnosticsBuilder()
                    .setUsersWithoutPassword(1)
                    .setPlaintextClientPort(true)
                    .setLogTls(false)
                    .setMachineId("same")
                    .setDailyBackupEnabled(false));
    assertEquals(
        "memory full, open access, no recent backup, no TLS, check backups, check archive,"
            + " one machine",
        String.join(", ", labels(verdict)));
    for (Verdict.Problem problem : verdict.problems()) {
      assertFalse(problem.nextStep().matches(".*(engram |docs/|ACL LIST).*"), problem::nextStep);
    }
  }

  @Test
  void missingInformationIsNeverSafe() {
    assertEquals(List.of("checking"), labels(judge(Examination.PENDING, false, shard("a", ""))));
    Verdict refused = judge(Examination.failed(NOW, "refused"), false, shard("a", ""));
    assertEquals(Outcome.UNKNOWN, refused.status());
    assertTrue(refused.problems().getFirst().cause().endsWith("refused"));
    Topology topology = new Topology(NOW, List.of(shard("a", "")));
    assertNull(Verdict.ofUnobserved(topology, NOW.plusSeconds(60)));
    assertEquals(List.of("unknown"), labels(Verdict.ofUnobserved(topology, NOW.plusSeconds(61))));
    assertEquals(List.of("unknown"), labels(Verdict.ofUnobserved(Topology.UNKNOWN, NOW)));
    assertEquals(List.of("stopped"), labels(Verdict.ofUnobserved(topology.stopped("down"), NOW)));
  }

  @Test
  void aShardThatIsBeingAddedIsNoOutage() {
    Topology.Member starting =
        new Topology.Member("d", "a", MemberRole.REPLICA, false, "", 1, null, "no process");
    Topology.Shard added = new Topology.Shard("0002", "new", "", List.of(starting));
    assertEquals(List.of(), labels(judge(HEALTHY, true, shard("a", ""), added)));
    assertEquals(List.of("unavailable"), labels(judge(HEALTHY, true, shard("", "ab"), added)));
  }

  private static List<String> labels(Verdict verdict) {
    return verdict.problems().stream().map(Verdict.Problem::label).toList();
  }

  private static Verdict judge(Consumer<MemberStatus.Builder> change) {
    return judge(examination(change), false, shard("a", ""));
  }

  private static Verdict judge(Examination examination, boolean busy, Topology.Shard... shards) {
    return Verdict.of(
        new Verdict.Evidence(
            new Topology(NOW, List.of(shards)),
            examination,
            CREATED,
            busy,
            name -> "shop-" + name));
  }

  private static Topology.Shard shard(String primary, String down) {
    return new Topology.Shard(
        "0001",
        "id",
        "0-99,100-16383",
        Stream.of("a", "b", "c")
            .map(
                name -> {
                  MemberRole data = name.equals(primary) ? MemberRole.PRIMARY : MemberRole.REPLICA;
                  MemberRole role = name.equals("c") ? MemberRole.LOG_VOTER : data;
                  boolean up = !down.contains(name);
                  return new Topology.Member(
                      name, name, role, up, "", 1, 1L, up ? "" : "no process");
                })
            .toList());
  }

  private static Topology.Shard restarting(Topology.Shard shard, String name) {
    Topology.Restart restart = new Topology.Restart(NOW, "loading");
    Topology.Member member =
        new Topology.Member(name, name, MemberRole.REPLICA, false, "", 1, 2L, "loading", restart);
    return new Topology.Shard(
        shard.name(),
        shard.id(),
        shard.slots(),
        shard.members().stream().map(each -> each.name().equals(name) ? member : each).toList());
  }

  private static Examination examination(Consumer<MemberStatus.Builder> change) {
    List<ObservedMember> members =
        Stream.of("a", "b", "c").map(name -> member(name, change)).toList();
    ObservedShard shard = new ObservedShard("id", SlotSet.ALL, SlotSet.NONE, members, List.of(), 0);
    return new Examination(
        NOW, new Observation(new ObservedCluster(List.of(shard), SlotSet.NONE), Duration.ZERO), "");
  }

  private static ObservedMember member(String name, Consumer<MemberStatus.Builder> change) {
    MemberStatus.Builder status =
        MemberStatus.newBuilder()
            .setServing(true)
            .setHeapBytes(200)
            .setMaxMemoryBytes(100)
            .setArchiveState("ok");
    status
        .getDiagnosticsBuilder()
        .setClockUnixMs(NOW.toEpochMilli())
        .setMachineId(name)
        .setDiskTotalBytes(1000)
        .setDiskFreeBytes(900)
        .setLogTls(true)
        .setDailyBackupEnabled(true);
    backedUp(status, 1);
    change.accept(status);
    return new ObservedMember(
        MemberInfo.newBuilder().setName(name).build(), status.build(), true, false, "");
  }

  private static void backedUp(MemberStatus.Builder status, int hoursAgo) {
    status.setVerifiedBackupUnixMs(NOW.minus(Duration.ofHours(hoursAgo)).toEpochMilli());
  }
}
