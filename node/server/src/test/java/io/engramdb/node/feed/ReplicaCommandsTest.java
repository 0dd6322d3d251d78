package io.engramdb.node.feed;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.FullTable;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.shard.EffectReader.Effect;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class ReplicaCommandsTest {
  private static final CommandTable TABLE = FullTable.build();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noExternalReplicaReceivesTheCatalog(boolean isEngram) {
    assertFalse(isSent(isEngram, StateChange.EFFECT, "catalog", "row"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theRowOfAnEffectDecidesWhoReceivesIt(boolean isEngram) {
    assertTrue(isSent(isEngram, "SET", "k", "v"));
    assertTrue(isSent(isEngram, "PFCOUNT", "k"));
    assertTrue(isSent(isEngram, "FUNCTION", "FLUSH"));
    assertFalse(isSent(isEngram, "acl", "SETUSER", "u"));
    assertFalse(isSent(isEngram, "acl", "DELUSER", "u"));
    assertFalse(isSent(isEngram, "REPLICAOF", "NO", "ONE"));
    assertEquals(isEngram, isSent(isEngram, "script", "load", "return 1"));
    assertEquals(isEngram, isSent(isEngram, "script", "flush"));
    assertEquals(isEngram, isSent(isEngram, "CLUSTER", "SLOTS", "0-1"));
    assertEquals(isEngram, isSent(isEngram, "XCFGSET", "k"));
    assertEquals(isEngram, isSent(isEngram, "XIDMPRECORD", "k", "p", "i", "1-1"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyEngramReceivesTheSeedOfATopK(boolean isEngram) {
    String sent =
        said(isEngram, "TOPK.INCRBY", "k", "SEED", "7", "ITEMS", "x", "1").take().stream()
            .map(piece -> new String(piece, US_ASCII).replaceAll("[$*][0-9]+\r\n", ""))
            .collect(Collectors.joining())
            .replace("\r\n", " ");
    assertTrue(sent.endsWith(isEngram ? " k SEED 7 ITEMS x 1 " : " k x 1 "), sent);
  }

  private static boolean isSent(boolean isEngram, String... effect) {
    return said(isEngram, effect).sizeBytes() > 0;
  }

  private static ReplicaCommands said(boolean isEngram, String... effect) {
    byte[][] words = Stream.of(effect).map(word -> Bytes.utf8(word).array()).toArray(byte[][]::new);
    ReplicaCommands commands = new ReplicaCommands(TABLE, true, isEngram, ModuleTypes.NONE);
    commands.say(List.of(new Effect(0, words)));
    return commands;
  }
}
