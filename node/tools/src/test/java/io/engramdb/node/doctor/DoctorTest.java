package io.engramdb.node.doctor;

import static io.engramdb.node.doctor.Outcome.FAIL;
import static io.engramdb.node.doctor.Outcome.PASS;
import static io.engramdb.node.doctor.Outcome.UNKNOWN;
import static io.engramdb.node.doctor.Outcome.WARN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.v1.AwaitedShard;
import io.engramdb.node.admin.v1.Diagnostics;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.RegionLink;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.region.link.LinkState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Changes one fact of a healthy shard at a time, and expects exactly one check to notice. */
@NullMarked
class DoctorTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long HOUR = 3_600_000;

  @Test
  void aHealthyShardPasses() {
    assertEquals(Map.of(), problems(healthy()));
  }

  @Test
  void security() {
    expectOfFacts(Check.AUTHENTICATION, FAIL, facts -> facts.setUsersWithoutPassword(1));
    expectOfFacts(Check.TLS, WARN, facts -> facts.setPlaintextClientPort(true));
    expectOfFacts(Check.TLS, WARN, facts -> facts.setLogTls(false));
    expectOfFacts(Check.CERTIFICATES, WARN, facts -> facts.setCertificateExpiryUnixMs(NOW + HOUR));
    expectOfFacts(Check.CERTIFICATES, FAIL, facts -> facts.setCertificateExpiryUnixMs(NOW));
    expectOfFacts(Check.DEBUG, WARN, facts -> facts.setDebugEnabled(true));
  }

  @Test
  void encryption() {
    expect(Check.ENCRYPTION, FAIL, MemberStatus.Builder::clearEncryption);
    expect(Check.ENCRYPTION, FAIL, status -> status.getEncryptionBuilder().setKeyFileError("gone"));
    expect(Check.ENCRYPTION, FAIL, status -> status.getEncryptionBuilder().addMissingKeys("k"));
    expect(Check.ENCRYPTION, WARN, status -> status.getEncryptionBuilder().setState("pending"));
    expect(Check.ENCRYPTION, WARN, status -> status.getEncryptionBuilder().setState("rotating"));
    List<ObservedMember> members = healthy();
    members.set(0, member("a", MemberRole.DATA, MemberStatus.Builder::clearEncryption));
    members.set(1, member("b", MemberRole.DATA, MemberStatus.Builder::clearEncryption));
    assertEquals(Map.of(Check.ENCRYPTION, Outcome.SKIPPED), problems(members));
  }

  @Test
  void backups() {
    expectOfFacts(Check.BACKUPS, WARN, facts -> facts.setDailyBackupEnabled(false));
    expectOfFacts(Check.BACKUPS, WARN, facts -> facts.setDailyBackupFailing(true));
    expect(Check.BACKUPS, WARN, status -> status.setVerifiedBackupUnixMs(0));
    expect(
        Check.BACKUPS,
        FAIL,
        status ->
            status.setVerifiedBackupUnixMs(0).getDiagnosticsBuilder().setDailyBackupEnabled(false));
    expect(
        Check.BACKUPS,
        FAIL,
        status ->
            status.setVerifiedBackupUnixMs(0).getDiagnosticsBuilder().setDailyBackupFailing(true));
    expect(Check.BACKUPS, FAIL, status -> status.setVerifiedBackupUnixMs(NOW - 27 * HOUR));
    expect(Check.ARCHIVE, WARN, status -> status.setArchiveState("off"));
    expect(Check.ARCHIVE, WARN, status -> status.setArchiveState("degraded"));
    expect(Check.ARCHIVE, FAIL, status -> status.setArchiveState("failing"));
    expect(Check.ARCHIVE, FAIL, status -> status.setArchiveLagMs(HOUR));
  }

  @Test
  void capacity() {
    expect(Check.MEMORY, WARN, status -> status.setUsedMemoryBytes(80));
    expect(Check.MEMORY, FAIL, status -> status.setUsedMemoryBytes(100));
    expect(
        Check.MEMORY,
        PASS,
        status -> status.setUsedMemoryBytes(100).getDiagnosticsBuilder().setEvictionEnabled(true));
    expect(Check.HEAPS, WARN, status -> status.setHeapBytes(400));
    expectOfFacts(Check.DISK, FAIL, facts -> facts.setFileSystem("tmpfs"));
    expectOfFacts(Check.DISK, WARN, facts -> facts.setFileSystem("overlay"));
    expectOfFacts(Check.DISK, WARN, facts -> facts.setDiskFreeBytes(150));
    expectOfFacts(Check.DISK, FAIL, facts -> facts.setDiskReserveBytes(901));
    expectOfFacts(Check.DISK, UNKNOWN, facts -> facts.setDiskTotalBytes(0));
  }

  @Test
  void operation() {
    expectOfFacts(Check.CLOCKS, WARN, facts -> facts.setClockUnixMs(NOW - 7000));
    expectOfFacts(Check.CLOCKS, WARN, facts -> facts.setShardTimeOffsetMs(-7000));
    expectOfFacts(Check.CLOCKS, UNKNOWN, facts -> facts.setClockUnixMs(NOW + 4500));
    expect(Check.VERSIONS, WARN, status -> status.setBuildId("other"));
    expect(Check.CATALOG, WARN, status -> status.getCatalogBuilder().addConflictUsers("app"));
    expect(Check.CATALOG, WARN, status -> status.getCatalogBuilder().setOperation("engram scale"));
    expect(Check.CATALOG, WARN, status -> status.addOtherShardsBuilder().setId("other"));
    expectOfFacts(Check.MONITORING, WARN, facts -> facts.setMetricsEnabled(false));
    expectOfFacts(Check.MONITORING, WARN, facts -> facts.setScrapedUnixMs(NOW - HOUR));
  }

  @Test
  void transactions() {
    expectOfWait(PASS, wait -> wait.setPrepares(1).setLongestWaitMs(10_000));
    expectOfWait(WARN, wait -> wait.setDecisions(1).setLongestWaitMs(10_001));
    expectOfWait(FAIL, wait -> wait.setPrepares(1).setLongestWaitMs(10_001));
  }

  private static void expectOfWait(Outcome outcome, Consumer<AwaitedShard.Builder> change) {
    expect(Check.TRANSACTIONS, outcome, status -> change.accept(status.addAwaitedShardsBuilder()));
  }

  @Test
  void anAwaitedShardIsNamedAlthoughNoMemberAnswers() {
    AwaitedShard.Builder wait =
        AwaitedShard.newBuilder().setShardId("t").setPrepares(2).setLongestWaitMs(61_000);
    List<ObservedMember> members = healthy();
    members.set(0, member("a", MemberRole.DATA, status -> status.addAwaitedShards(wait)));
    ObservedShard waiting =
        new ObservedShard("s", SlotSet.ALL, SlotSet.NONE, members, List.of(), 0);
    ObservedShard silent =
        new ObservedShard("t", SlotSet.NONE, SlotSet.NONE, List.of(), List.of(), 0);
    ObservedCluster cluster = new ObservedCluster(List.of(waiting, silent), SlotSet.NONE);
    Finding finding =
        Check.TRANSACTIONS.run(new Observation(cluster, Duration.ZERO)).toList().getFirst();
    assertEquals(
        "2 transactions have waited up to 61 s for shard-2, and keys are locked meanwhile",
        finding.message());
    assertTrue(finding.remedy().endsWith("engram transactions --settle shard-2."));
  }

  @Test
  void regions() {
    expectOfLink(PASS, link -> link.setLagMs(30_000).setClockSkewMs(-1000));
    expectOfLink(WARN, link -> link.setLagMs(30_001));
    expectOfLink(WARN, link -> link.setClockSkewMs(-1001));
    for (LinkState state : LinkState.values()) {
      Outcome outcome =
          switch (state) {
            case UP -> PASS;
            case CONNECTING, DOWN -> WARN;
            case REFUSED, STOPPED, LOST -> FAIL;
          };
      expectOfLink(outcome, link -> link.setState(state.text()));
    }
    expect(Check.REGIONS, FAIL, status -> status.getRegionBuilder().setLostKeys(1));
  }

  /** Changes the second of two links. */
  private static void expectOfLink(Outcome outcome, Consumer<RegionLink.Builder> change) {
    expect(
        Check.REGIONS,
        outcome,
        status -> {
          status.getRegionBuilder().addLinksBuilder().setState("up");
          change.accept(status.getRegionBuilder().addLinksBuilder().setState("up"));
        });
  }

  @Test
  void placement() {
    expectOfFacts(Check.MACHINES, WARN, facts -> facts.setMachineId("b"));
    expectOfFacts(Check.MACHINES, UNKNOWN, facts -> facts.setMachineId(""));
    List<ObservedMember> members = healthy();
    members.set(1, member("b", MemberRole.LOG_VOTER, _ -> {}));
    assertEquals(Map.of(Check.ZONES, FAIL, Check.MACHINES, WARN), problems(members));
  }

  @Test
  void slotsWithTwoOwnersFail() {
    List<ObservedShard> shards =
        List.of(
            new ObservedShard("s", SlotSet.ALL, SlotSet.NONE, healthy(), List.of(), 0),
            new ObservedShard("t", SlotSet.of(0, 9), SlotSet.NONE, healthy(), List.of(), 0));
    assertEquals(
        Map.of(Check.AVAILABILITY, FAIL), problems(new ObservedCluster(shards, SlotSet.NONE)));
  }

  @Test
  void missingInformationNeverPasses() {
    List<ObservedMember> members = healthy();
    assertAllUnknown(problems(members, SlotSet.of(0, 9)), FAIL);
    members.set(0, member("a", MemberRole.DATA, MemberStatus.Builder::clearDiagnostics));
    assertAllUnknown(problems(members), PASS);
    members.set(0, new ObservedMember(members.getFirst().info(), null, false, false, "refused"));
    assertAllUnknown(problems(members), FAIL);
  }

  @Test
  void theChecklistHasEveryCheck() throws IOException {
    String page = Files.readString(Path.of("../../docs/install.md"));
    for (Check check : Check.values()) {
      assertTrue(page.contains("| `" + check.id() + "` |"), check.id());
    }
  }

  private static void assertAllUnknown(Map<Check, Outcome> problems, Outcome availability) {
    for (Check check : Check.values()) {
      assertEquals(
          check == Check.AVAILABILITY ? availability : UNKNOWN,
          problems.getOrDefault(check, PASS),
          check.id());
    }
  }

  private static void expectOfFacts(
      Check check, Outcome outcome, Consumer<Diagnostics.Builder> change) {
    expect(check, outcome, status -> change.accept(status.getDiagnosticsBuilder()));
  }

  private static void expect(Check check, Outcome outcome, Consumer<MemberStatus.Builder> change) {
    List<ObservedMember> members = healthy();
    members.set(0, member("a", MemberRole.DATA, change));
    assertEquals(outcome == PASS ? Map.of() : Map.of(check, outcome), problems(members));
  }

  private static Map<Check, Outcome> problems(List<ObservedMember> members) {
    return problems(members, SlotSet.NONE);
  }

  private static Map<Check, Outcome> problems(List<ObservedMember> members, SlotSet unknownSlots) {
    ObservedShard shard =
        new ObservedShard(
            "s", SlotSet.ALL.minus(unknownSlots), SlotSet.NONE, members, List.of(), 0);
    return problems(new ObservedCluster(List.of(shard), unknownSlots));
  }

  private static Map<Check, Outcome> problems(ObservedCluster cluster) {
    Observation observation = new Observation(cluster, Duration.ofSeconds(1));
    return Doctor.diagnose(observation, Set.of()).checks().stream()
        .filter(result -> result.status() != PASS)
        .collect(Collectors.toMap(Diagnosis.Result::check, Diagnosis.Result::status));
  }

  private static List<ObservedMember> healthy() {
    return Arrays.asList(
        member("a", MemberRole.DATA, _ -> {}),
        member("b", MemberRole.DATA, _ -> {}),
        member("c", MemberRole.LOG_VOTER, _ -> {}));
  }

  private static ObservedMember member(
      String name, MemberRole role, Consumer<MemberStatus.Builder> change) {
    boolean primary = name.equals("a");
    MemberStatus.Builder status = MemberStatus.newBuilder().setServing(true).setBuildId("build");
    status
        .getDiagnosticsBuilder()
        .setClockUnixMs(NOW)
        .setMachineId(name)
        .setFileSystem("ext4")
        .setDiskTotalBytes(1000)
        .setDiskFreeBytes(900)
        .setLogTls(true)
        .setCertificateExpiryUnixMs(NOW + 1000 * HOUR);
    if (role == MemberRole.DATA) {
      status.getEncryptionBuilder().setActiveKey("k").setState("on");
      status
          .setHeapBytes(200)
          .setMaxMemoryBytes(100)
          .setUsedMemoryBytes(79)
          .setArchiveState("ok")
          .setVerifiedBackupUnixMs(primary ? NOW - 25 * HOUR : 0);
      status
          .getDiagnosticsBuilder()
          .setDailyBackupEnabled(true)
          .setMetricsEnabled(true)
          .setScrapedUnixMs(NOW);
    }
    change.accept(status);
    MemberInfo info = MemberInfo.newBuilder().setName(name).setZone(name).setRole(role).build();
    return new ObservedMember(info, status.build(), true, primary, "");
  }
}
