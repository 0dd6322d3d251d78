package io.engramdb.control.platform;

import io.engramdb.node.base.SlotSet;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's shards and members at one moment.
 *
 * @param outage null while every shard has a primary
 */
public record Topology(Instant time, List<Topology.Shard> shards, @Nullable Outage outage) {
  public static final Topology UNKNOWN = new Topology(Instant.EPOCH, List.of());

  private static final int MAX_OBSERVATIONS = 3;

  public Topology(Instant time, List<Shard> shards) {
    this(time, shards, Outage.of(shards));
  }

  /** What a member does. */
  public enum MemberRole {
    PRIMARY,
    REPLICA,
    LOG_VOTER,
    SNAPSHOTTER
  }

  /**
   * A member. Its process id changes when it restarts.
   *
   * @param detail why it is not online, or empty
   * @param restart the last one that the control plane has observed
   */
  public record Member(
      String name,
      String zone,
      MemberRole role,
      boolean online,
      String address,
      int port,
      @Nullable Long processId,
      String detail,
      @Nullable Restart restart) {
    public Member(
        String name,
        String zone,
        MemberRole role,
        boolean online,
        String address,
        int port,
        @Nullable Long processId,
        String detail) {
      this(name, zone, role, online, address, port, processId, detail, null);
    }

    Member with(@Nullable Restart last) {
      return new Member(name, zone, role, online, address, port, processId, detail, last);
    }

    /** Returns null unless the member is restarting. */
    public @Nullable String restartStage() {
      return restart == null ? null : restart.stage();
    }

    public boolean isPrimary() {
      return role == MemberRole.PRIMARY;
    }

    public boolean isDataNode() {
      return isPrimary() || role == MemberRole.REPLICA;
    }

    /** Log voters have no client port. */
    public boolean takesCommands() {
      return online && role != MemberRole.LOG_VOTER;
    }
  }

  /**
   * A change of a member's process.
   *
   * @param time when the new process was first observed, or until then the end of the old one
   * @param stage "starting" or "loading"; null once the member has served again, or seems unable to
   */
  public record Restart(Instant time, @Nullable String stage) {}

  /** A shard, named by its number: {@code 0001}. */
  public record Shard(String name, String id, String slots, List<Member> members) {
    public Optional<Member> primary() {
      return members.stream().filter(Member::isPrimary).findFirst();
    }

    public List<Member> dataNodes() {
      return members.stream().filter(Member::isDataNode).toList();
    }

    /** A manifest has the first 32 digits of the shard's id. */
    public boolean made(StoredSnapshot snapshot) {
      return id.startsWith(snapshot.manifest().shard().toString().replace("-", ""));
    }
  }

  public static String shardName(int index) {
    return String.format(Locale.ROOT, "%04d", index + 1);
  }

  /** Observes the successor of this topology. One slow reply is no outage, so it asks again. */
  Topology next(Supplier<Topology> observer) {
    Topology before = this;
    Topology observed = observer.get();
    for (int i = 1; i < MAX_OBSERVATIONS && !before.absent().containsAll(observed.absent()); i++) {
      before = observed;
      observed = observer.get();
    }
    return observed;
  }

  /** Returns the names of the members that are offline, and of the shards without a primary. */
  private Set<String> absent() {
    return Stream.concat(
            members().stream().filter(member -> !member.online()).map(Member::name),
            shards.stream().filter(shard -> shard.primary().isEmpty()).map(Shard::name))
        .collect(Collectors.toSet());
  }

  public List<Member> members() {
    return shards.stream().flatMap(shard -> shard.members().stream()).toList();
  }

  /** Omits shards that are being added or removed, provided that the others serve every slot. */
  public List<Shard> shardsWithData() {
    List<Shard> owners =
        shards.stream()
            .filter(shard -> shard.primary().isPresent() && !shard.slots().isEmpty())
            .toList();
    SlotSet served =
        owners.stream()
            .map(shard -> SlotSet.parseOrNone(shard.slots().replace(',', ' ')))
            .reduce(SlotSet.NONE, SlotSet::plus);
    return served.equals(SlotSet.ALL) ? owners : shards;
  }

  public boolean isServing() {
    return !shards.isEmpty() && shards.stream().allMatch(shard -> shard.primary().isPresent());
  }

  public boolean has(Outage.Kind kind) {
    return outage != null && outage.kind() == kind;
  }

  /** Marks a cluster that was stopped on purpose. */
  public Topology stopped(String message) {
    return new Topology(time, shards, new Outage(Outage.Kind.STOPPED, message));
  }
}
