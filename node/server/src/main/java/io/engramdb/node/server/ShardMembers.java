package io.engramdb.node.server;

import io.engramdb.node.checkpoint.SnapshotPeers;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.peer.NodeEndpoints;
import io.engramdb.txlog.api.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who is in the shard just now. The log alone decides that: the configuration names the members
 * with which the shard began, and the line of a later member travels with the membership. The log's
 * current address of a member, and the client address that the member declares, override its line.
 *
 * <p>Until the log has said something, the members are those of the configuration. {@link #follow}
 * belongs to one thread, all else to any.
 */
public final class ShardMembers {
  private static final Logger LOG = LoggerFactory.getLogger(ShardMembers.class);

  private final LogSettings configured;
  private List<Member> followed = List.of();
  private List<Member> asked = List.of();
  private Map<String, NodeEndpoints> declared = Map.of();
  private volatile LogSettings now;
  private volatile List<MemberSetting> newcomers = List.of();

  /** What follows from both; messages and timers ask for it all the time. */
  private volatile List<String> otherDataMembers = List.of();

  private volatile SnapshotPeers.Holders holders = new SnapshotPeers.Holders(List.of(), List.of());

  ShardMembers(LogSettings configured) {
    this.configured = configured;
    this.now = configured;
    derive();
  }

  /** This process with all present members; the same object as long as they are the same. */
  LogSettings now() {
    return now;
  }

  /** Whether no other process needs this member's log. */
  boolean isAlone() {
    return now.members().size() == 1 && newcomers.isEmpty();
  }

  /** Those that ask to join. */
  List<MemberSetting> newcomers() {
    return newcomers;
  }

  /** Sets the endpoints that members declare; the next {@link #follow} applies them. */
  void declared(Map<String, NodeEndpoints> endpoints) {
    if (!endpoints.equals(declared)) {
      declared = endpoints;
      followed = List.of();
    }
  }

  /**
   * What the log says.
   *
   * @param ofLog its members; the same list as long as nothing has changed
   * @param asking those that ask to join
   */
  void follow(List<Member> ofLog, List<Member> asking) {
    if (!asking.equals(asked)) {
      asked = asking;
      List<MemberSetting> joining = new ArrayList<>();
      asking.forEach(each -> add(joining, each));
      newcomers = List.copyOf(joining);
      derive();
    }
    if (ofLog == followed || ofLog.isEmpty()) {
      return;
    }
    followed = ofLog;
    List<MemberSetting> members = new ArrayList<>();
    Set<String> names = new HashSet<>(ofLog.stream().map(Member::name).toList());
    // One that has not joined yet is no member, but it knows itself.
    names.add(configured.self().name());
    for (MemberSetting each : configured.members()) {
      if (names.remove(each.name())) {
        members.add(each);
      }
    }
    for (Member each : ofLog) {
      if (names.contains(each.name())) {
        add(members, each);
      }
    }
    members.replaceAll(this::located);
    if (!members.equals(now.members())) {
      LOG.info("Members of the shard: {}", members.stream().map(MemberSetting::name).toList());
      now = configured.with(members);
      derive();
    }
  }

  private MemberSetting located(MemberSetting line) {
    HostPort log =
        followed.stream()
            .filter(member -> member.name().equals(line.name()))
            .map(member -> new HostPort(member.host(), member.port()))
            .findFirst()
            .orElse(line.log());
    NodeEndpoints own = declared.get(line.name());
    HostPort client =
        own == null ? line.client() : new HostPort(own.internal().host(), own.internal().port());
    return new MemberSetting(line.name(), line.zone(), line.role(), log, client, line.nodeId());
  }

  private static void add(List<MemberSetting> members, Member member) {
    try {
      members.addAll(MemberSetting.parseAll(member.note()));
    } catch (ConfigException e) {
      LOG.warn("Member {} says of itself what is not understood: {}", member, e.getMessage());
    }
  }

  private void derive() {
    Set<String> keepers = new LinkedHashSet<>(now.keepers());
    for (MemberSetting each : newcomers) {
      if (each.keepsSnapshots()) {
        keepers.add(each.name());
      }
    }
    keepers.remove(configured.self().name());
    otherDataMembers = now.others(MemberSetting.Role.DATA);
    holders =
        new SnapshotPeers.Holders(List.copyOf(keepers), now.others(MemberSetting.Role.SNAPSHOTTER));
  }

  /** Names of the other members that hold data and vote. */
  public List<String> otherDataMembers() {
    return otherDataMembers;
  }

  /**
   * The others that have all data, or are about to: the log is kept for one that joins as it is for
   * a member.
   */
  SnapshotPeers.Holders otherHolders() {
    return holders;
  }

  /** Names of all of them. */
  List<String> otherKeepers() {
    return holders.all();
  }
}
