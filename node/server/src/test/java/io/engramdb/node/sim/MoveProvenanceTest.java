package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.FeatureEffect;
import io.engramdb.node.shard.Provenance;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.api.RecordKind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Slot moves under load and faults, in logs that have labels. */
@NullMarked
class MoveProvenanceTest {
  private static final long POLL_NANOS = 20_000_000;

  /** Raises a shard's feature version, and collects the provenances in its committed log. */
  private static final class Observer {
    private final SimWorld world;
    private long committedIndex = -1;

    Observer(SimWorld world) {
      this.world = world;
      world.log().schedule(POLL_NANOS, this::poll);
    }

    private void poll() {
      world.log().schedule(POLL_NANOS, this::poll);
      SimNode primary = world.leading();
      if (primary != null) {
        committedIndex = Math.max(committedIndex, primary.durable().heardIndex());
        Shard shard = primary.shard();
        primary.scheduler().execute(() -> raise(shard));
      }
    }

    private static void raise(Shard shard) {
      if (shard.state() == ShardState.LEADING
          && !shard.keyspaces().features().current().supportsRecordOrigin()) {
        FeatureEffect.log(shard, FeatureVersion.EXTENSIONS);
      }
    }

    Set<Provenance> provenances() {
      Set<Provenance> found = new HashSet<>();
      EffectReader reader = new EffectReader();
      world
          .log()
          .replayAgreed(
              committedIndex,
              (term, _, kind, payload) -> {
                if (kind == RecordKind.DATA) {
                  reader.read(term, payload).stream()
                      .flatMap(List::stream)
                      .forEach(effect -> found.add(effect.provenance()));
                }
              });
      return found;
    }
  }

  @Test
  void theCopyNamesItsSourceAndTheCleanupIsNoDeletionByAClient() {
    MoveRun run = new MoveRun(1);
    Observer source = new Observer(run.shard(0));
    Observer target = new Observer(run.shard(1));
    assertEquals(List.of(), run.run());

    Set<Provenance> ofSource = source.provenances();
    assertTrue(
        ofSource.containsAll(Set.of(Provenance.CLIENT, Provenance.SLOT_CLEANUP)),
        ofSource::toString);
    Set<Provenance> ofTarget = target.provenances();
    assertTrue(
        ofTarget.containsAll(Set.of(Provenance.METADATA, Provenance.slotMove(SimSlotNode.idOf(0)))),
        ofTarget::toString);
  }
}
