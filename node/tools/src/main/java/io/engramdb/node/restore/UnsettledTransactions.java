package io.engramdb.node.restore;

import com.google.protobuf.TextFormat;
import io.engramdb.node.base.Excerpt;
import io.engramdb.node.config.StorageNames;
import io.engramdb.node.restore.SnapshotSet.Member;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Decision;
import io.engramdb.node.transaction.v1.Key;
import io.engramdb.node.transaction.v1.Prepare;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Names the transactions that snapshots which disagree may have only in part. A snapshot has the
 * ids of those that were still open, and keys only for its prepares. Of all others, only the shards
 * and the period are known.
 */
@NullMarked
final class UnsettledTransactions {
  private static final int MAX_KEYS = 100;

  private final SnapshotSet set;
  private final Map<UUID, Member> members = new HashMap<>();

  UnsettledTransactions(SnapshotSet set) {
    this.set = set;
    set.members.forEach(each -> members.put(each.shard(), each));
  }

  List<String> describe() {
    List<String> lines = new ArrayList<>();
    Set<AttemptId> open = new LinkedHashSet<>();
    for (Member each : set.members) {
      for (String shard : each.records().dependenciesWithMoves().keySet()) {
        if (isAheadOf(each, shard)) {
          lines.add(describeGap(each, shard));
        }
      }
      open.addAll(each.records().prepares().keySet());
      open.addAll(each.records().decisions().keySet());
      open.addAll(each.records().commitProofs());
    }
    for (AttemptId id : open) {
      String doubt = set.cut.isDecided(id) ? doubtOfCommitted(id) : doubtOfUndecided(id);
      if (doubt != null) {
        lines.add("warning: transaction " + Protos.nameOf(id) + " " + doubt + keysOf(id));
      }
    }
    return lines;
  }

  private @Nullable Member memberOf(String shard) {
    return members.get(StorageNames.uuidOf(shard));
  }

  private String nameOf(String shard) {
    Member member = memberOf(shard);
    return member == null ? "shard " + shard : member.store().description();
  }

  private static long neededIndex(Member member, String shard) {
    return member.records().dependenciesWithMoves().getOrDefault(shard, -1L);
  }

  private boolean isAheadOf(Member member, String shard) {
    return set.cut.lacks(TransactionRecords.dependency(shard, neededIndex(member, shard)));
  }

  private String describeGap(Member ahead, String shard) {
    Member lagging = memberOf(shard);
    return String.format(
        Locale.ROOT,
        "warning: transactions from %s to %s are restored in %s, but may be missing in %s, which"
            + " lacks its log records %d to %d; those that had ended left no id in the snapshots",
        lagging == null ? "the beginning" : timeOf(lagging),
        timeOf(ahead),
        ahead.store().description(),
        nameOf(shard),
        lagging == null ? 0 : lagging.snapshot().manifest().index() + 1,
        neededIndex(ahead, shard));
  }

  private static Instant timeOf(Member member) {
    return Instant.ofEpochMilli(member.snapshot().manifest().timeMs());
  }

  private static boolean knows(@Nullable Member member, AttemptId id) {
    return member != null
        && (member.records().prepares().containsKey(id)
            || member.records().commitProofs().contains(id));
  }

  /** A shard without a trace of it has either finished it, or not yet heard of it. */
  private @Nullable String doubtOfCommitted(AttemptId id) {
    Member coordinator = memberOf(id.getShard());
    Decision decision = coordinator == null ? null : coordinator.records().decisions().get(id);
    Set<String> doubtful = new TreeSet<>();
    if (coordinator != null) {
      Collection<String> participants =
          decision == null
              ? coordinator.records().dependencies().keySet()
              : decision.getParticipantsList();
      participants.stream()
          .filter(shard -> isAheadOf(coordinator, shard) && !knows(memberOf(shard), id))
          .forEach(shard -> doubtful.add(nameOf(shard)));
    }
    if (decision == null
        && set.members.stream()
            .filter(each -> each.records().commitProofs().contains(id))
            .allMatch(each -> isAheadOf(each, id.getShard()))) {
      // The decision may come after the coordinator's snapshot, so the participants are unknown.
      set.members.stream()
          .filter(each -> !knows(each, id))
          .forEach(each -> doubtful.add(each.store().description()));
    }
    return doubtful.isEmpty()
        ? null
        : "has committed, but may be missing in " + String.join(" and ", doubtful);
  }

  /** The coordinator may have forgotten its decision, or another participant may be past it. */
  private @Nullable String doubtOfUndecided(AttemptId id) {
    Member coordinator = memberOf(id.getShard());
    boolean mayBeForgotten =
        coordinator != null
            && coordinator.records().dependencies().keySet().stream()
                .anyMatch(shard -> knows(memberOf(shard), id) && isAheadOf(coordinator, shard));
    boolean mayBeApplied =
        set.members.stream().anyMatch(each -> !knows(each, id) && isAheadOf(each, id.getShard()));
    return mayBeForgotten || mayBeApplied
        ? "is left out where it is prepared, but other shards may have it"
        : null;
  }

  private String keysOf(AttemptId id) {
    List<Key> keys =
        set.members.stream()
            .map(each -> each.records().prepares().getOrDefault(id, Prepare.getDefaultInstance()))
            .flatMap(prepare -> prepare.getKeysList().stream())
            .toList();
    String more = keys.size() > MAX_KEYS ? " and " + (keys.size() - MAX_KEYS) + " more" : "";
    return keys.isEmpty()
        ? ""
        : keys.stream()
            .limit(MAX_KEYS)
            .map(UnsettledTransactions::quote)
            .collect(Collectors.joining(", ", "; its prepared keys: ", more));
  }

  private static String quote(Key key) {
    String name = '"' + Excerpt.of(TextFormat.escapeBytes(key.getName())) + '"';
    return key.getDatabase() == 0 ? name : name + " in database " + key.getDatabase();
  }
}
