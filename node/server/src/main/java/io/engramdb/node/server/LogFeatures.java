package io.engramdb.node.server;

import io.engramdb.node.base.FeatureGate;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.ratis.RatisTxLog;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes a shard's feature version to its log, which keeps older builds out. */
@NullMarked
final class LogFeatures {
  private static final Logger LOG = LoggerFactory.getLogger(LogFeatures.class);
  private static final long RETRY_MS = 1000;

  private LogFeatures() {}

  static void follow(FeatureGate gate, RatisTxLog log, ShardScheduler scheduler) {
    log.supportFeatureVersion(FeatureVersion.LATEST.number());
    gate.listen(
        () -> {
          if (gate.current().isStored()) {
            LOG.info("Feature version {} is in force", gate.current().number());
            require(gate, log, scheduler);
          }
        });
  }

  private static void require(FeatureGate gate, RatisTxLog log, ShardScheduler scheduler) {
    try {
      log.requireFeatureVersion(gate.current().number());
    } catch (IOException e) {
      // Meanwhile an older build still stops at the log's record or at the snapshot.
      LOG.warn("Cannot store the feature version in the log directory: {}", e.toString());
      scheduler.schedule(() -> require(gate, log, scheduler), RETRY_MS);
    }
  }

  /** Returns the other members that replay the log, and those that ask to join. */
  static List<String> otherReplayers(RatisTxLog log, String self) {
    // In this order, so that a member that joins meanwhile is in at least one of the lists.
    List<Member> newcomers = log.newcomers();
    return Stream.concat(log.members().stream(), newcomers.stream())
        .filter(member -> member.role() != Member.Role.LOG_VOTER)
        .map(Member::name)
        .filter(name -> !name.equals(self))
        .distinct()
        .toList();
  }
}
