package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.config.HostFile;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Provisioner;
import io.engramdb.node.orchestration.Provisioner.Condition;
import io.engramdb.snapshot.objects.DurableDirectories;
import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Starts, stops and inspects the members of a cluster. A process carries its build and a digest of
 * its settings on its command line, where they cannot become stale.
 */
record Processes(ClusterDirectory files, ClusterFile cluster, Progress progress) {

  private static final String BUILD_FLAG = "-Dengram.build=";
  private static final String SETTINGS_FLAG = "-Dengram.settings=";
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  List<Provisioner.Shard> inventory() {
    String build = Launcher.build();
    return cluster.shards().stream()
        .map(
            shard ->
                new Provisioner.Shard(
                    shard.name(),
                    shard.id(),
                    shard.phase(),
                    HeapSize.bytes(shard.heap()),
                    cluster.membersOf(shard).stream()
                        .map(member -> inspect(member, build))
                        .toList()))
        .toList();
  }

  private Provisioner.Member inspect(ClusterMember member, String build) {
    Set<Condition> conditions = EnumSet.noneOf(Condition.class);
    ProcessHandle process = process(member).findRunning().orElse(null);
    if (process == null) {
      conditions.add(Condition.STOPPED);
    }
    if (process != null && MemberProcess.lacksFlag(process, BUILD_FLAG + build)) {
      conditions.add(Condition.OLD_BUILD);
    }
    if (process != null && MemberProcess.lacksFlag(process, settingsFlag(member))) {
      conditions.add(Condition.OLD_SETTINGS);
    }
    if (!member.role().equals(ClusterMember.SNAPSHOTTER) && !hasLog(member)) {
      conditions.add(Condition.NO_LOG);
    }
    return new Provisioner.Member(
        member.name(),
        member.position(),
        member.process(),
        member.phase(),
        member.replaces(),
        conditions);
  }

  boolean hasLog(ClusterMember member) {
    try {
      return !TxLogConfig.isUnused(files.log(member));
    } catch (IOException unreadable) {
      return isRunning(member);
    }
  }

  boolean isRunning(ClusterMember member) {
    return process(member).findRunning().isPresent();
  }

  List<ClusterMember> stopped() {
    return cluster.members().stream().filter(member -> !isRunning(member)).toList();
  }

  /** Returns whether a release without a reconciler started one of the processes. */
  boolean includeEarlierRelease() {
    return running().values().stream()
        .anyMatch(process -> MemberProcess.lacksFlag(process, BUILD_FLAG));
  }

  /** Returns the release of a process that a restart with the installed build would downgrade. */
  Optional<Release> newerRelease() {
    return running().values().stream()
        .filter(Processes::isOtherBuild)
        .flatMap(process -> Release.of(MemberProcess.arguments(process)).stream())
        .filter(release -> release.isNewerThan(Launcher.release()))
        .findFirst();
  }

  void requireNoNewerRelease() {
    Optional<Release> newer = newerRelease();
    if (newer.isPresent()) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          "members run %s, which is newer than the installed %s; use that release"
              .formatted(newer.get(), Launcher.release()));
    }
  }

  /** Returns the processes by name. */
  Map<String, ProcessHandle> running() {
    Map<String, ProcessHandle> running = new LinkedHashMap<>();
    cluster
        .members()
        .forEach(
            member ->
                process(member)
                    .find()
                    .ifPresent(process -> running.put(member.process(), process)));
    return running;
  }

  private MemberProcess process(ClusterMember member) {
    return new MemberProcess(files, member);
  }

  private String settingsFlag(ClusterMember member) {
    ClusterSettings settings = cluster.settings();
    List<Object> values = new ArrayList<>(List.of(cluster.restarts(), heapBytes(member)));
    if (member.keepsSnapshots()) {
      values.addAll(
          List.of(
              new TreeMap<>(settings.directives()),
              settings.metricsPort(),
              settings.endpointPort(),
              settings.sentinelPort()));
    }
    return SETTINGS_FLAG
        + UUID.nameUUIDFromBytes(values.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Members of a process get equal shares of its heap. */
  private long heapBytes(ClusterMember member) {
    return cluster.settings().shardsPerNode()
        * cluster.membersIn(member.process()).stream()
            .mapToLong(
                each ->
                    HeapSize.bytes(
                        each.keepsSnapshots()
                            ? cluster.shardOf(each).heap()
                            : HeapSize.OF_LOG_VOTER))
            .max()
            .orElseThrow();
  }

  void start(List<ClusterMember> members) {
    if (cluster.settings().acceptsTls()) {
      new CertificateMaker(files.tls(), Instant.now())
          .ensure(cluster.members().stream().map(ClusterMember::name).toList(), hostNames());
    }
    if (cluster.settings().dataKeyFile() != null) {
      members.forEach(member -> EarlierMessages.redact(files, member));
    }
    members.forEach(member -> MemberConfig.write(files, cluster, member, runsOtherBuild(member)));
    members.stream().filter(ClusterMember::sharesProcess).forEach(this::requestStart);
    String buildFlag = BUILD_FLAG + Launcher.build();
    String releaseFlag = Launcher.release().flag();
    for (ClusterMember member : members) {
      List<String> jvmFlags =
          new ArrayList<>(List.of(buildFlag, releaseFlag, settingsFlag(member)));
      if (cluster.settings().dataKeyFile() != null) {
        // The JVM's crash report shows memory. Its summary still goes to the member's log.
        jvmFlags.add("-XX:ErrorFile=/dev/null");
      }
      if (member.sharesProcess()) {
        writeHostFile(member, cluster.membersIn(member.process()));
      }
      ProcessHandle process =
          process(member)
              .find()
              .orElseGet(
                  () ->
                      process(member)
                          .start(
                              (heapBytes(member) >> 20) + "m",
                              jvmFlags,
                              member.sharesProcess() ? List.of() : logFlags(member)));
      progress.message(
          String.format(
              Locale.ROOT,
              "%-8s zone %s  %s  %-9s starting, process %d",
              member.name(),
              member.zone(),
              new HostPort(
                  member.host(), member.keepsSnapshots() ? member.port() : member.logPort()),
              member.role(),
              process.pid()));
    }
  }

  private boolean runsOtherBuild(ClusterMember member) {
    return process(member).find().filter(Processes::isOtherBuild).isPresent();
  }

  private static boolean isOtherBuild(ProcessHandle process) {
    return MemberProcess.lacksFlag(process, BUILD_FLAG + Launcher.build());
  }

  private Set<String> hostNames() {
    Set<String> names =
        new LinkedHashSet<>(List.of(cluster.settings().host(), "localhost", "127.0.0.1", "::1"));
    try {
      names.add(InetAddress.getLocalHost().getHostName());
    } catch (UnknownHostException e) {
      // A machine without a name is reached by its addresses.
    }
    return names;
  }

  /** These flags never enter a file: a voter that lost its log must not get a new one. */
  private List<String> logFlags(ClusterMember member) {
    if (member.phase() == Phase.NEW) {
      return List.of("--log-join", "yes");
    }
    return cluster.shardOf(member).phase() == Phase.NEW
        ? List.of("--log-create", "yes")
        : List.of();
  }

  private void requestStart(ClusterMember member) {
    try {
      HostFile.requestStart(files.configFile(member), logFlags(member));
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "cannot start " + member.name(), e);
    }
  }

  private void writeHostFile(ClusterMember member, List<ClusterMember> hosted) {
    try {
      DurableDirectories.create(files.ofProcess(member));
      new HostFile(
              cluster.settings().shardsPerNode(), hosted.stream().map(files::configFile).toList())
          .write(files.processFile(member));
    } catch (IOException e) {
      throw new AdminException(
          Reason.OPERATION_FAILED, "cannot write " + files.processFile(member), e);
    }
  }

  /** Stops one member. The others in its process keep running, unless it does not react. */
  void stop(ClusterMember member) {
    List<ClusterMember> others =
        cluster.membersIn(member.process()).stream().filter(each -> !each.equals(member)).toList();
    if (!others.isEmpty()) {
      writeHostFile(member, others);
    }
    if (others.isEmpty() || !Poll.until(STOP_LIMIT, () -> !isRunning(member))) {
      stopProcess(member);
    }
  }

  void stopProcess(ClusterMember member) {
    process(member)
        .find()
        .ifPresent(
            process -> {
              process.destroy();
              MemberProcess.awaitExit(process, STOP_LIMIT);
            });
  }

  void delete(ClusterMember member) {
    stop(member);
    Stream.of(
            files.of(member),
            CertificateMaker.certificateFile(files.tls(), member.name()),
            CertificateMaker.keyFile(files.tls(), member.name()))
        .forEach(ClusterDirectory::delete);
    if (cluster.membersIn(member.process()).size() == 1) {
      ClusterDirectory.delete(files.ofProcess(member));
    }
  }
}
