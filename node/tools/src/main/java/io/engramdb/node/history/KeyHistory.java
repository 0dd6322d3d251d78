package io.engramdb.node.history;

import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.snapshot.archive.ArchiveException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Lists the changes of a key by following its slot from owner to owner. Move ids link the owners,
 * so the order does not depend on their clocks, and a missing shard is an error.
 */
public final class KeyHistory {

  /**
   * One logged command that changed the key, or a flush or swap of its database.
   *
   * @param transaction the id of its transaction across shards, if any
   */
  public record Change(
      long timeMs, String cause, int database, List<byte[]> command, @Nullable String transaction) {
    static Change of(long timeMs, Effect effect) {
      String cause = effect.provenance().cause().name().toLowerCase(Locale.ROOT);
      String transaction = effect.provenance().transactionId();
      return new Change(timeMs, cause, effect.database(), List.of(effect.words()), transaction);
    }
  }

  /** Receives changes in commit order. */
  public interface Sink {
    void accept(Change change) throws IOException;
  }

  private KeyHistory() {}

  /** If this throws, the sink may have received only a prefix of the history. */
  public static void read(
      ClusterArchive archive, ClusterArchive.Period period, int database, byte[] key, Sink sink)
      throws IOException {
    KeyEffects effects = new KeyEffects(database, key);
    List<ShardLog> logs = archive.logs(period);
    List<SlotTimeline> shards = new ArrayList<>();
    for (ShardLog log : logs) {
      shards.add(new SlotTimeline(log, effects, logs.size() == 1));
    }
    SlotTimeline owner =
        shards.stream()
            .filter(shard -> shard.firstClaim() != SlotTimeline.Claim.NONE)
            .max(Comparator.comparing(SlotTimeline::firstClaim))
            .orElseThrow(() -> missingShard(effects.slot()));
    String move;
    while ((move = owner.readOwnership(sink)) != null) {
      SlotTimeline previous = owner;
      owner = nextOwner(shards, move);
      if (owner == null) {
        if (previous.isHandingOver(move)) {
          return;
        }
        throw missingShard(effects.slot());
      }
    }
  }

  private static @Nullable SlotTimeline nextOwner(List<SlotTimeline> shards, String move)
      throws IOException {
    for (SlotTimeline shard : shards) {
      if (shard.acquiresNextBy(move)) {
        return shard;
      }
    }
    return null;
  }

  static ArchiveException missingShard(int slot) {
    return new ArchiveException(
        String.format(
                Locale.ROOT,
                "the archive of a shard that owned the key's slot, %d, is missing;",
                slot)
            + " name the store of the whole cluster");
  }
}
