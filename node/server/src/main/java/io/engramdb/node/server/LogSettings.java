package io.engramdb.node.server;

import io.engramdb.node.base.Sha256;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.config.StorageNames;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/**
 * What the configuration says about the shard's log: who its members are, which of them this
 * process is, where it lives.
 *
 * @param self this process
 * @param members all members; this process alone if the configuration names none. Others may have
 *     taken the places of some: see {@link ShardMembers}
 * @param log what the log itself needs
 */
public record LogSettings(MemberSetting self, List<MemberSetting> members, TxLogConfig log) {
  /** Directory of the log within {@code dir}. */
  public static final String LOG_DIRECTORY = StorageNames.LOG_DIRECTORY;

  private static final String LONE_NAME = "node";
  private static final int LONE_LOG_PORT_DISTANCE = 10_000;
  private static final int MAX_PORT = 65_535;

  /**
   * Reads and checks the directives.
   *
   * @throws ConfigException if they contradict each other
   * @throws IOException if the log directory can't be looked at
   */
  static LogSettings of(Configuration configuration) throws ConfigException, IOException {
    List<MemberSetting> members = configuration.members();
    boolean alone = members.isEmpty();
    if (alone) {
      members = List.of(lone(configuration));
    }
    MemberSetting self = self(members, configuration.text("node-name"), alone);
    Path directory = Path.of(configuration.text("dir")).toAbsolutePath().normalize();
    Path logDirectory = directory.resolve(LOG_DIRECTORY);
    if (configuration.flag("log-bootstrap")) {
      SeatHolders holders = SeatHolders.read(configuration, self, logDirectory);
      self = holders.self();
      members = holders.members();
    }
    // A member without its log must never come back as if nothing had happened: it would vote
    // without the memory of what it had promised. A log of one voter has nobody to mislead, and a
    // snapshotter promises nothing.
    boolean snapshotter = self.role() == MemberSetting.Role.SNAPSHOTTER;
    boolean joins = configuration.flag("log-join");
    if (joins && (alone || configuration.flag("log-create"))) {
      throw new ConfigException(
          "log-join is for a member of a shard that exists: it needs the shard-member lines of the"
              + " others, and no log-create");
    }
    boolean mayCreate = alone || snapshotter || joins || configuration.flag("log-create");
    List<Member> logMembers = new ArrayList<>();
    for (MemberSetting each : members) {
      logMembers.add(
          new Member(
              each.name(),
              each.log().host(),
              each.log().port(),
              role(each.role()),
              each.toString()));
    }
    TxLogConfig log =
        new TxLogConfig(
            uuid(configuration, "cluster-id", alone),
            uuid(configuration, "shard-id", alone),
            self.name(),
            logMembers,
            logDirectory,
            mayCreate && TxLogConfig.isUnused(logDirectory),
            joins,
            LogPosition.NONE,
            (int) configuration.number("election-timeout-min-ms"),
            (int) configuration.number("election-timeout-max-ms"),
            configuration.flag("tls-cluster") ? MemberTlsSettings.of(configuration) : null);
    return new LogSettings(self, members, log);
  }

  /** This process among other members. */
  LogSettings with(List<MemberSetting> others) {
    return new LogSettings(self, List.copyOf(others), log);
  }

  private static Member.Role role(MemberSetting.Role role) {
    return switch (role) {
      case DATA -> Member.Role.DATA;
      case LOG_VOTER -> Member.Role.LOG_VOTER;
      case SNAPSHOTTER -> Member.Role.LISTENER;
    };
  }

  /** Whether nobody but this member votes. */
  boolean isSoleVoter() {
    return members.stream()
        .noneMatch(
            each ->
                each.role() != MemberSetting.Role.SNAPSHOTTER && !each.name().equals(self.name()));
  }

  /** Names of the members with that role, without this one. */
  List<String> others(MemberSetting.Role role) {
    return members.stream()
        .filter(each -> each.role() == role && !each.name().equals(self.name()))
        .map(MemberSetting::name)
        .toList();
  }

  /**
   * Names of the members that bring snapshots and log into a store, in the order of their turns:
   * snapshotters first, so that data nodes do it only while there is none.
   */
  List<String> keepers() {
    return members.stream()
        .filter(MemberSetting::keepsSnapshots)
        .sorted(Comparator.comparing(MemberSetting::holdsData).thenComparing(MemberSetting::name))
        .map(MemberSetting::name)
        .toList();
  }

  private static MemberSetting self(List<MemberSetting> members, String name, boolean alone)
      throws ConfigException {
    for (MemberSetting member : members) {
      if (alone || member.name().equals(name)) {
        return member;
      }
    }
    throw new ConfigException(
        name.isEmpty()
            ? "shard-member directives need node-name: which of them is this process?"
            : "node-name " + name + " is not among the shard-member directives");
  }

  private static MemberSetting lone(Configuration configuration) {
    int port = (int) configuration.number("tls-port");
    if (port == 0) {
      port = (int) configuration.number("port");
    }
    int logPort =
        port + LONE_LOG_PORT_DISTANCE <= MAX_PORT
            ? port + LONE_LOG_PORT_DISTANCE
            : port - LONE_LOG_PORT_DISTANCE;
    String announced = configuration.text("cluster-announce-ip");
    String host = announced.isEmpty() ? "127.0.0.1" : announced;
    String configured = configuration.text("node-name");
    String name = configured.isEmpty() ? LONE_NAME : configured;
    return new MemberSetting(
        name,
        configuration.text("availability-zone"),
        MemberSetting.Role.DATA,
        new MemberSetting.HostPort("127.0.0.1", logPort),
        new MemberSetting.HostPort(host, port),
        Sha256.id(configuration.text("cluster-id"), name));
  }

  private static UUID uuid(Configuration configuration, String directive, boolean alone)
      throws ConfigException {
    String hex = configuration.text(directive);
    if (hex.isEmpty()) {
      if (alone) {
        return UUID.nameUUIDFromBytes(("lone " + directive).getBytes(StandardCharsets.UTF_8));
      }
      throw new ConfigException("shard-member directives need " + directive);
    }
    return StorageNames.uuidOf(hex);
  }
}
