package io.engramdb.node.shard;

import io.engramdb.node.base.FeatureGate;
import io.engramdb.node.base.FeatureMarker;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.UnsupportedFeatureVersionException;
import io.engramdb.node.command.Args;
import org.jspecify.annotations.NullMarked;

/** The effect that raises the feature version. Its only word is a {@link FeatureMarker}. */
@NullMarked
public final class FeatureEffect {
  private FeatureEffect() {}

  /** Logs a version on a primary. It is in force once it is committed. */
  public static void log(Shard shard, FeatureVersion version) {
    shard.beginTurn();
    CommitPipeline pipeline = shard.pipeline();
    pipeline.recorder().record(0, FeatureMarker.encode(version));
    pipeline.label(1, Provenance.METADATA);
    pipeline.whenCommitted(() -> shard.keyspaces().features().set(version));
    pipeline.endRun();
  }

  /** Returns false if the effect is of another kind. */
  static boolean replay(Args effect, FeatureGate gate) {
    FeatureVersion version;
    try {
      version = FeatureMarker.decode(effect.copy(0));
    } catch (UnsupportedFeatureVersionException newer) {
      throw new IllegalStateException(newer.getMessage(), newer);
    }
    if (version != null) {
      gate.set(version);
    }
    return version != null;
  }
}
