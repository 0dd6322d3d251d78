package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.base.SlotSet;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Observes a cluster and calls its members. Each call is idempotent, and defaults to the admin
 * API's call of that name.
 */
public interface ClusterAccess extends AutoCloseable {

  /** A published snapshot, and when it was its member's current state. */
  record Backup(StoredSnapshot snapshot, long takenMs) {}

  /** Queries every member. */
  ObservedCluster observe();

  /** Like {@link #observe()}, but may take the state of log voters from the primary. */
  default ObservedCluster observeDataNodes() {
    return observe();
  }

  /** Calls the admin API of a member of the latest observation. */
  void call(ObservedMember member, Consumer<AdminClient> call);

  /** Publishes a snapshot of the member that includes this log index. */
  Backup backUp(ObservedMember member, long minIndex, SnapshotStore store, Duration timeout)
      throws IOException;

  default void recordBackup(ObservedMember member, long takenMs) {
    call(member, client -> client.recordBackup(takenMs));
  }

  /** A member of an earlier release refuses the call; no failover waits for it then. */
  default boolean warmUp(ObservedMember successor) {
    AtomicBoolean pending = new AtomicBoolean();
    try {
      call(successor, client -> pending.set(client.warmUp()));
    } catch (AdminException _) {
      return false;
    }
    return pending.get();
  }

  default void failover(ObservedMember primary, String target, Duration timeout) {
    call(primary, client -> client.failover(target, timeout));
  }

  default void importSlots(ObservedMember primary, SlotSet slots, Duration timeout) {
    call(primary, client -> client.importSlots(slots.toString(), timeout));
  }

  default void addMember(ObservedMember primary, String name, Duration timeout) {
    call(primary, client -> client.addMember(name, timeout));
  }

  default void removeMember(ObservedMember primary, String name, Duration timeout) {
    call(primary, client -> client.removeMember(name, timeout));
  }

  default void replaceMember(
      ObservedMember primary, String lost, String successor, boolean force, Duration timeout) {
    call(primary, client -> client.replaceMember(lost, successor, force, timeout));
  }

  default void removeShard(ObservedMember homePrimary, String shardId, Duration timeout) {
    call(homePrimary, client -> client.removeShard(shardId, timeout));
  }

  default long[] slotBytes(ObservedMember member, Duration timeout) {
    List<long[]> result = new ArrayList<>();
    call(member, client -> result.add(client.slotBytes(timeout)));
    return result.getFirst();
  }

  @Override
  default void close() {}
}
