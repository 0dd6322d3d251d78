package io.engramdb.node.orchestration;

import io.engramdb.node.orchestration.Placement.Position;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Provides the processes, disks and addresses of a cluster, and stores what exists. It makes no
 * decisions about topology. Shards and members are given by name, and names are never reused.
 *
 * <p>A creation appears in the inventory atomically, before anything runs. A deletion leaves it
 * last. All other calls can be repeated.
 */
public interface Provisioner {

  /** A provisioned shard; its data nodes start with {@code heapBytes}. */
  record Shard(String name, String id, Phase phase, long heapBytes, List<Member> members) {}

  /**
   * A provisioned member.
   *
   * @param node the process or pod, which members of other shards may share
   * @param replaces the lost member whose place it takes when it joins
   */
  record Member(
      String name,
      Position position,
      String node,
      Phase phase,
      @Nullable String replaces,
      Set<Condition> conditions) {

    public boolean is(Condition condition) {
      return conditions.contains(condition);
    }
  }

  /** A way in which a member differs from its desired state. */
  enum Condition {
    STOPPED,
    NO_LOG,
    OLD_SETTINGS,
    OLD_BUILD
  }

  /** Lists shards and their members, oldest first. A successor has its predecessor's place. */
  List<Shard> inventory();

  /** Creates a NEW shard of the desired layout without slots, and returns its members. */
  List<String> createShard();

  /** Stores a shard's phase. For LEAVING, the time is that at which it had no slots left. */
  void setShardPhase(String shard, Phase phase, long timeMs);

  /** Archives every acknowledged write, if the cluster archives its log. */
  void archiveLogs();

  default void activateShard(String shard) {
    setShardPhase(shard, Phase.ACTIVE, System.currentTimeMillis());
  }

  /** Applies the desired heap size to later starts of the shard's members. */
  void resizeShard(String shard);

  /** Completes the backups of a drained shard and marks it as LEAVING. */
  default void retireShard(String shard) {
    // Every archive must reach this time, since restores of later states omit the shard.
    long drainedMs = System.currentTimeMillis();
    archiveLogs();
    setShardPhase(shard, Phase.LEAVING, drainedMs);
  }

  /** Marks a removed shard as DELETING, stops its members and deletes their disks. */
  void deleteShard(String shard);

  /** Creates a NEW member with an empty disk, and returns it. */
  String createMember(String shard, Position position);

  /** Stops a member and returns a NEW one in its place. What is left of the old disk stays. */
  String createSuccessor(String member);

  void setPhase(String member, Phase phase);

  /** Stops a removed member and deletes its disk. */
  void deleteMember(String member);

  /** Starts stopped members, without waiting for them to serve. */
  void start(List<String> members);

  /** Stops a node gracefully and starts it with the current build and settings. */
  void restart(String node);

  /** Returns the CPU time that a member's process has used, or zero if it is unknown. */
  default Duration cpuTime(long pid) {
    return Duration.ZERO;
  }

  /** Explains why a member has stopped. */
  String failure(String member);
}
