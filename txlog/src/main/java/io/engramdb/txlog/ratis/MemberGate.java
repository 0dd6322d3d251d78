package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.wire.Hello;
import io.engramdb.txlog.wire.Lane;
import io.engramdb.txlog.wire.WireLink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Knows who belongs to the log, who did and who asks to, and decides by that who may speak to this
 * member. Thread-safe.
 *
 * <p>A replaced or removed member is refused as soon as the newest membership lacks it. It stores
 * nothing about that, so it can start again if that membership is never committed.
 *
 * <p>A member that joins lets no leader in before it is known that its name is new, see {@link
 * Admission}: a voter that has lost its disk would otherwise get its place back by asking for a new
 * one.
 */
final class MemberGate {
  /** Part of the refusal by which one that was replaced learns that it has to end. */
  private static final String REPLACED = "was replaced by ";

  private static final String REMOVED = "was removed from the shard";

  /** The refusal of a removed member, in words that also end one of an earlier release. */
  private static final String NO_SUCCESSOR = REPLACED + "no other member";

  /** Who asks to join does so again and again; who has not for so long is gone. */
  private static final long NEWCOMER_NS = TimeUnit.SECONDS.toNanos(10);

  private static final int MAX_NEWCOMERS = 16;

  private final MemberEndpoint endpoint;
  private final RaftServer server;
  private final MessageLanes messages;
  private final Map<String, Newcomer> newcomers = new ConcurrentHashMap<>();

  private volatile Known known = new Known(null, List.of(), List.of());
  private volatile boolean letIn;
  private volatile FeatureFence fence = new FeatureFence();
  private volatile Consumer<String> onReplaced = why -> {};

  private volatile Runnable onAskedToLead = () -> {};

  private record Newcomer(Member member, long featureVersion, long heardNs) {}

  /** What was read from a membership of Ratis, which never changes. */
  private record Known(
      @Nullable RaftConfiguration of, List<Member> members, List<String> retired) {}

  /**
   * A gate.
   *
   * @param messages learns the addresses of those that may get messages
   */
  MemberGate(MemberEndpoint endpoint, RaftServer server, MessageLanes messages) {
    this.endpoint = endpoint;
    this.server = server;
    this.messages = messages;
    this.letIn = endpoint.letIn();
  }

  /** The name of this member is new, or its directory has been known before. */
  void letIn() {
    letIn = true;
  }

  /** Call before the server starts. */
  void fence(FeatureFence newFence) {
    fence = newFence;
  }

  FeatureFence fence() {
    return fence;
  }

  /** Sets what runs before the election of a leadership transfer to this member. */
  void onAskedToLead(Runnable listener) {
    onAskedToLead = listener;
  }

  void askedToLead() {
    onAskedToLead.run();
  }

  /** Who hears that this member was replaced. */
  void onReplaced(Consumer<String> listener) {
    onReplaced = listener;
  }

  /**
   * All members; the same list as long as nothing has changed. While one takes another's place both
   * are in it.
   */
  List<Member> members() {
    return refreshed().members;
  }

  /** The names of former members. */
  List<String> retired() {
    Known now = refreshed();
    return now.retired.stream().filter(name -> find(now.members, name) == null).toList();
  }

  /** Describes this member to an empty disk. */
  DiskReport report() throws IOException {
    List<String> names = members().stream().map(Member::name).toList();
    boolean serving =
        names.contains(endpoint.self())
            && server.getDivision(RaftGroupId.valueOf(endpoint.shardId())).getInfo().getLeaderId()
                != null;
    return new DiskReport(
        serving ? DiskReport.State.SERVING : DiskReport.State.LEADERLESS, endpoint.self(), names);
  }

  private Known refreshed() {
    RaftConfiguration newest;
    try {
      newest = server.getDivision(RaftGroupId.valueOf(endpoint.shardId())).getRaftConf();
    } catch (IOException e) {
      // Before the start, and after the end.
      return known;
    }
    Known last = known;
    if (last.of != newest) {
      last = new Known(newest, read(newest), RetiredNames.of(newest));
      known = last;
    }
    return last;
  }

  private static List<Member> read(RaftConfiguration membership) {
    List<Member> members = new ArrayList<>();
    for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
      for (RaftPeer peer : membership.getAllPeers(role)) {
        members.add(Membership.member(peer));
      }
    }
    return List.copyOf(members);
  }

  static @Nullable Member find(List<Member> members, String name) {
    for (Member member : members) {
      if (member.name().equals(name)) {
        return member;
      }
    }
    return null;
  }

  /** Why this very member must not run any more; empty if it may. */
  String ownRefusal() {
    return retired().contains(endpoint.self()) ? departure() : "";
  }

  /** Why this member has left or is leaving, by the membership last read; otherwise empty. */
  String departure() {
    String self = endpoint.self();
    return known.retired.contains(self) ? self + " " + retirement(self, REMOVED) : "";
  }

  private String retirement(String name, String withoutSuccessor) {
    return known.members.stream()
        .filter(member -> member.replaced().contains(name))
        .map(member -> REPLACED + member.name())
        .findFirst()
        .orElse(withoutSuccessor);
  }

  /** Why somebody may not speak to this member; empty if he may. */
  String refusal(Hello hello) {
    String stranger = endpoint.refusal(hello);
    if (!stranger.isEmpty()) {
      return stranger;
    }
    // Names are unique within a shard: what another one calls its members says nothing here.
    if (hello.lane() == Lane.CLUSTER || hello.from().equals(endpoint.self())) {
      return "";
    }
    if (retired().contains(hello.from())) {
      return "it " + retirement(hello.from(), NO_SUCCESSOR);
    }
    return letIn || hello.lane() == Lane.MESSAGES
        ? ""
        : endpoint.self() + " has not been let in yet";
  }

  /**
   * Somebody asks to join.
   *
   * @param featureVersion the newest that its build supports
   * @return why his name can't be used; empty if it is new. Then he can be taken in from now on
   */
  String judge(Member newcomer, long featureVersion) {
    String outdated = fence.refusal(newcomer, featureVersion);
    if (!outdated.isEmpty()) {
      return outdated;
    }
    List<Member> members = members();
    String name = newcomer.name();
    if (retired().contains(name)) {
      return name + " " + retirement(name, REMOVED);
    }
    Member present = find(members, name);
    if (present != null) {
      // A listener has promised nothing, so it may return with an empty disk.
      return present.votes() || newcomer.votes()
          ? name + " is a member already; one that has lost its disk joins under a new name"
          : "";
    }
    forgetGone(members);
    if (newcomers.size() < MAX_NEWCOMERS || newcomers.containsKey(name)) {
      newcomers.put(name, new Newcomer(newcomer, featureVersion, System.nanoTime()));
      messages.add(name, newcomer.host() + ":" + newcomer.port(), endpoint);
    }
    return "";
  }

  /** Those that ask to join. */
  List<Member> newcomers() {
    forgetGone(members());
    return newcomers.values().stream().map(Newcomer::member).toList();
  }

  private void forgetGone(List<Member> members) {
    long nowNs = System.nanoTime();
    newcomers
        .values()
        .removeIf(
            each ->
                nowNs - each.heardNs > NEWCOMER_NS
                    || find(members, each.member.name()) != null
                    || !fence.refusal(each.member, each.featureVersion).isEmpty());
  }

  /** Ends this member if a connection failed because its name is retired. */
  void refusedBecause(String why) {
    int at = why.indexOf(REPLACED);
    if (at >= 0) {
      onReplaced.accept(endpoint.self() + " " + why.substring(at).replace(NO_SUCCESSOR, REMOVED));
    }
  }

  /** Hears what becomes of a link to another member, and whether that one knows our successor. */
  WireLink.Watcher watching(WireLink.Watcher next) {
    return new WireLink.Watcher() {
      @Override
      public void up(WireLink link) {
        next.up(link);
      }

      @Override
      public void down(WireLink link, String why) {
        refusedBecause(why);
        next.down(link, why);
      }

      @Override
      public void ready(WireLink link) {
        next.ready(link);
      }
    };
  }
}
