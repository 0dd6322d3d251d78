package io.engramdb.node.catalog;

import io.engramdb.node.catalog.CatalogMessage.Announcement;
import io.engramdb.node.catalog.CatalogMessage.FeatureQuery;
import io.engramdb.node.catalog.CatalogMessage.FeatureVote;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the feature version rises. Members vote to their primary, and primaries to the home
 * primary. The home shard rises once all have confirmed one round. Any other shard follows once its
 * own members have confirmed again. Nothing here outlives a failover: the next primary asks again.
 */
final class FeatureNegotiator {
  /** Stands for the shards that have not been heard of yet. It never votes. */
  static final String UNKNOWN_SHARDS = "unknown-shards";

  private static final int MAX_NAMES = 32;

  /** This node's copy of the log. */
  interface Log {
    /** Returns the committed feature version. */
    long version();

    /** Returns the other members that replay the log, and those that ask to join. */
    List<String> otherReplayers();

    /** Logs a higher version, unless that is in flight. */
    void raise(long version);
  }

  private final long supported;
  private final Log log;
  private final BiConsumer<Collection<String>, CatalogMessage> sendToMembers;
  private final FeatureBallot members;
  private final FeatureBallot shards;

  /** The round of the newest query from a primary. */
  private long answeredRound;

  /** The round of the newest query to the members, or 0 to repeat it. */
  private long queriedRound;

  private long homeRound;

  FeatureNegotiator(
      long supported,
      Log log,
      BiConsumer<Collection<String>, CatalogMessage> sendToMembers,
      LongSupplier nanoTime) {
    this.supported = supported;
    this.log = log;
    this.sendToMembers = sendToMembers;
    members = new FeatureBallot(supported, nanoTime);
    shards = new FeatureBallot(supported, nanoTime);
  }

  private boolean isDone() {
    return log.version() >= supported;
  }

  /** Sends this member's vote and, at the next step, the open query. Call periodically. */
  void repeat(Collection<String> dataNodes) {
    members.forgetSilent();
    shards.forgetSilent();
    queriedRound = 0;
    if (!isDone()) {
      vote(dataNodes);
    }
  }

  private void vote(Collection<String> to) {
    sendToMembers.accept(
        to, new FeatureVote(new FeatureStatus(log.version(), supported, answeredRound, List.of())));
  }

  /** Returns false if the message is not part of the negotiation. */
  boolean receivedFromMember(String member, CatalogMessage message) {
    switch (message) {
      case FeatureQuery query -> {
        answeredRound = query.round();
        vote(List.of(member));
      }
      case FeatureVote vote -> members.record(member, vote.status());
      default -> {
        return false;
      }
    }
    return true;
  }

  /** Records the report of a primary, including the home primary's own. */
  void receivedFromShard(String shard, String primary, FeatureStatus status) {
    shards.record(shard, blaming(primary, status));
  }

  /** A sender of an older build does not know that it holds the version back itself. */
  private FeatureStatus blaming(String sender, FeatureStatus status) {
    return status.supported() < supported && status.heldBy().isEmpty()
        ? new FeatureStatus(status.version(), status.supported(), status.round(), List.of(sender))
        : status;
  }

  /** Acts on the home primary's announcement, and returns the report of this shard. */
  FeatureStatus stepAsPrimary(FeatureStatus announced) {
    long version = log.version();
    List<String> voters = isDone() ? List.of() : log.otherReplayers();
    long common = Math.max(version, members.supported(voters));
    boolean asked = common > version && (announced.round() != 0 || announced.version() > version);
    if (!asked || announced.round() != homeRound) {
      homeRound = announced.round();
      members.close();
    }

    boolean confirmed = !asked || confirm(voters);
    if (asked && confirmed && announced.version() > version) {
      log.raise(Math.min(common, announced.version()));
    }
    return new FeatureStatus(
        version, common, confirmed ? homeRound : 0, limited(members.heldBy(voters)));
  }

  private boolean confirm(List<String> voters) {
    List<String> unconfirmed = members.unconfirmed(voters);
    if (queriedRound != members.round()) {
      queriedRound = members.round();
      sendToMembers.accept(unconfirmed, new FeatureQuery(queriedRound));
    }
    return unconfirmed.isEmpty();
  }

  /** Raises the home shard's version if all these shards agree, and returns the announcement. */
  FeatureStatus stepAsHome(Supplier<Collection<String>> allShards) {
    long version = log.version();
    Collection<String> voters = isDone() ? List.of() : allShards.get();
    long common = Math.max(version, shards.supported(voters));
    if (common == version) {
      shards.close();
    } else if (shards.unconfirmed(voters).isEmpty()) {
      log.raise(common);
    }
    return new FeatureStatus(version, common, shards.round(), limited(shards.heldBy(voters)));
  }

  /** Names the members that hold this data node's version back, as far as it knows them. */
  List<String> heldBy(@Nullable Announcement announcement) {
    if (isDone()) {
      return List.of();
    }
    List<String> elsewhere =
        announcement == null
            ? List.of(UNKNOWN_SHARDS)
            : blaming(announcement.sender().member(), announcement.features()).heldBy();
    return limited(Stream.concat(members.heldBy(log.otherReplayers()), elsewhere.stream()));
  }

  private static List<String> limited(Stream<String> names) {
    return names.distinct().limit(MAX_NAMES).toList();
  }
}
