package io.engramdb.control.platform;

import io.engramdb.control.model.Cluster;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.EncryptionStatus;
import io.engramdb.node.orchestration.EncryptionProgress;
import io.engramdb.node.orchestration.MemberClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a cluster's {@code KmsKeyId} to its members, and observes whether it is in force. */
public final class DiskEncryption {
  private static final Logger LOG = LoggerFactory.getLogger(DiskEncryption.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final String PENDING = "pending";

  private final ClusterHandle handle;
  private final @Nullable Path keyFile;
  private volatile String status = PENDING;

  DiskEncryption(Cluster cluster, ClusterHandle handle) {
    this.handle = handle;
    keyFile = cluster.site().dataKeyFile();
  }

  /** Returns pending, rotating or enabled, as last observed; null without a {@code KmsKeyId}. */
  public @Nullable String status() {
    return keyFile == null ? null : status;
  }

  /** Restarts the members with the key if an earlier release created them without it. */
  public void apply() {
    if (keyFile != null && handle.topology().isServing() && handle.driver().useDataKey(keyFile)) {
      handle.driver().reconcile();
    }
  }

  /** Asks the members. A member that is down may hold older files, so it prevents any advance. */
  public void observe() {
    List<Topology.Member> members = handle.topology().members();
    if (keyFile == null || members.isEmpty()) {
      return;
    }
    try {
      List<EncryptionStatus> answers =
          members.stream().filter(Topology.Member::takesCommands).map(this::ask).toList();
      boolean allUp = members.stream().allMatch(Topology.Member::online);
      if (answers.stream().anyMatch(EncryptionProgress::hasPlaintext)) {
        status = PENDING;
      } else if (!answers.stream().allMatch(EncryptionProgress::isDone)) {
        status = allUp || !status.equals(PENDING) ? "rotating" : PENDING;
      } else if (allUp) {
        status = "enabled";
      }
    } catch (AdminException e) {
      LOG.debug("A member does not report its encryption", e);
    }
  }

  private EncryptionStatus ask(Topology.Member member) {
    try (MemberClient client = handle.connect(member, TIMEOUT)) {
      return client.status().getEncryption();
    }
  }
}
