package io.engramdb.node.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.example.TallyFeature;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.DatasetDigest;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbVersion;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A value of a registered type enters a shard only under the type's feature version. */
@NullMarked
class ModuleVersionTest {
  private final TallyFeature feature = new TallyFeature();
  private final Features features = Features.installed().with(feature);
  private final TieredShard node =
      new TieredShard(TieredShard.Mode.OFF, feature.commands(new ValueLimits()).getFirst());

  private static byte[][] restore(String key) throws IOException {
    ModuleData data =
        new ModuleData(
            "Tally-eng", 1, List.of(new ModuleData.Int64(1), new ModuleData.Blob(new byte[8])));
    byte[] payload =
        DumpPayload.encode(RdbVersion.REDIS_7_0, false, to -> to.module(new RdbKey(), data));
    return new byte[][] {"RESTORE".getBytes(US_ASCII), key.getBytes(US_ASCII), {'0'}, payload};
  }

  private String fromClient() throws IOException {
    TieredShard.Client client = node.connect();
    assertTrue(client.session.submit(Args.of(restore("client"))));
    node.settle();
    return client.replies().getFirst();
  }

  /** The path of slot moves and of replication from a source. */
  private @Nullable CommandError fromSource() throws IOException {
    node.shard.beginTurn();
    CommandError failure =
        node.shard.replicated().run(List.of(new Effect(0, restore("source"))), List.of(), 0);
    node.shard.runEnded();
    node.settle();
    return failure;
  }

  @Test
  void restoreIsRefusedUntilTheVersionRisesButReplayIsNot() throws IOException {
    features.attach(node.keyspaces).features().set(FeatureVersion.CATALOG);
    String refusal = "the type Tally-eng needs feature version 2";
    assertTrue(fromClient().contains(refusal));
    assertTrue(String.valueOf(fromSource()).contains(refusal));
    assertTrue(node.call("TALLY.ADD command 0 1").contains("feature version"));
    assertEquals("0", node.call("DBSIZE"));

    node.keyspaces.features().set(FeatureVersion.EXTENSIONS);
    assertEquals("+OK", fromClient());
    assertNull(fromSource());
    assertEquals("1", node.call("TALLY.ADD command 0 1"));
    assertEquals("3", node.call("DBSIZE"));
    Keyspaces replica = node.replayInto(features.attach(new Keyspaces(SimNode.DATABASES, null)));
    assertEquals(DatasetDigest.of(node.keyspaces), DatasetDigest.of(replica));
  }
}
