package io.engramdb.node.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.shard.EffectReader.Effect;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class ReplicaCommandsTest {

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noExternalReplicaReceivesTheCatalog(boolean isEngram) {
    byte[][] words =
        Stream.of(StateChange.EFFECT, "catalog", "row")
            .map(word -> Bytes.utf8(word).array())
            .toArray(byte[][]::new);
    ReplicaCommands commands = new ReplicaCommands(true, isEngram, ModuleTypes.NONE);
    commands.say(List.of(new Effect(0, words)));
    assertEquals(0, commands.sizeBytes());
  }
}
