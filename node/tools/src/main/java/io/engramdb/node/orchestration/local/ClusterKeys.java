package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.encryption.KeyCheck;
import io.engramdb.node.orchestration.setup.DataKeyRules;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Checks the data key of a local cluster before a command changes anything. */
record ClusterKeys(ClusterDirectory files, ClusterFile cluster) {

  KeyRing ring() {
    Path file = cluster.settings().dataKeyFile();
    return file == null ? KeyRing.EMPTY : DataKeyRules.read(file);
  }

  /**
   * Refuses a key file that is missing, or that a running member or a whole shard cannot start
   * with. A single member that missed a rotation must not prevent its own replacement.
   */
  void requireUsable() {
    if (cluster.settings().dataKeyFile() == null) {
      return;
    }
    KeyRing ring = ring();
    Processes processes = new Processes(files, cluster, _ -> {});
    for (ShardEntry shard : cluster.currentShards()) {
      List<ClusterMember> servers =
          cluster.membersOf(shard).stream()
              .filter(member -> member.keepsSnapshots() && processes.hasLog(member))
              .toList();
      List<ClusterMember> running = servers.stream().filter(processes::isRunning).toList();
      if (!running.isEmpty()) {
        requireOpens(running);
      } else if (servers.stream().allMatch(member -> refusal(member, ring).isPresent())) {
        requireOpens(servers);
      }
    }
  }

  /** Refuses unless each of these members can start with the key file. */
  void requireOpens(List<ClusterMember> members) {
    KeyRing ring = ring();
    for (ClusterMember member : members) {
      Optional<String> refusal = member.keepsSnapshots() ? refusal(member, ring) : Optional.empty();
      if (refusal.isPresent()) {
        throw new AdminException(Reason.FAILED_PRECONDITION, refusal.get());
      }
    }
  }

  private Optional<String> refusal(ClusterMember member, KeyRing ring) {
    try {
      KeyCheck.require(files.of(member), ring);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          "%s cannot start with %s: %s"
              .formatted(member.name(), cluster.settings().dataKeyFile(), e.getMessage()));
    }
  }

  /** Gives the data key to a backup into the cluster's directory or its own store. */
  StoreUrl forBackup(StoreUrl target) {
    Path key = cluster.settings().dataKeyFile();
    if (key == null
        || !target.scheme().equals(StoreUrl.FILE)
        || target.option(StoreUrl.KEY_FILE) != null) {
      return target;
    }
    StoreUrl own = cluster.settings().store();
    if (own != null && own.scheme().equals(StoreUrl.FILE) && place(target).startsWith(place(own))) {
      return new StoreUrl(StoreUrl.FILE, target.place(), "", own.options());
    }
    return place(target).startsWith(files.root()) ? target.withDataKey(key) : target;
  }

  private static Path place(StoreUrl store) {
    return Path.of(store.place()).toAbsolutePath().normalize();
  }
}
