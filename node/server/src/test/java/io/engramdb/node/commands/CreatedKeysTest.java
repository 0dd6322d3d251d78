package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.timeseries.SeriesDefaults;
import io.engramdb.node.timeseries.SeriesParameters;
import io.engramdb.node.transaction.v1.Caller;
import io.engramdb.node.transaction.v1.Command;
import io.engramdb.node.transaction.v1.Step;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The destinations of {@code ts-compaction-policy} in a draft, on one shard of several. */
@NullMarked
class CreatedKeysTest {
  @AutoClose private final ScriptHost scripts = new ScriptHost();
  private final DraftingShard shard = newShard();

  private DraftingShard newShard() {
    DraftingShard created = new DraftingShard(scripts, false, true);
    created
        .node
        .keyspaces
        .slots()
        .load(ShardSlots.words(SlotSet.of(1, SlotSet.COUNT - 1), null, null, false));
    SeriesParameters.of(created.node.limits).series =
        new SeriesDefaults(0, true, 4096, "block", 0, 0, "sum:10m:1h;max:1s:1d:5m");
    return created;
  }

  private static List<String> words(String command) {
    return List.of(command.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    "3, TS.ADD {a} 1 1 ; TS.ADD {a} 20 1 ; TS.GET {a}_SUM_10",
    "3, TS.INCRBY {a} 1 TIMESTAMP 1 ; TS.MADD {a} 20 1",
    "3, TS.DECRBY {a} 1 TIMESTAMP 1",
    "3, SET {a}_SUM_10 taken ; TS.ADD {a} 1 1 ; GET {a}_SUM_10",
    "3, TS.CREATE {a} ; DEL {a} ; TS.ADD {a} 1 1",
    "1, TS.CREATE {a} ; TS.ADD {a} 1 1",
    "0, TS.MADD {a} 1 1",
    "1, TS.ADD untagged 1 1"
  })
  void aDraftCreatesTheSameKeysAsTheCommandsInPlace(int keys, String commands) {
    DraftingShard inPlace = newShard();
    DraftingShard.Draft draft = shard.newDraft();
    for (String command : commands.split(" ; ", -1)) {
      assertEquals(inPlace.runInPlace(words(command)), draft.run(words(command)), command);
    }
    assertEquals(":0\r\n", shard.node.call("DBSIZE"));
    draft.commit();
    assertEquals(":" + keys + "\r\n", shard.node.call("DBSIZE"));
    for (String read : List.of("DBSIZE", "TS.INFO {a}", "TS.RANGE {a}_SUM_10 - + LATEST")) {
      assertEquals(inPlace.node.call(words(read)), shard.node.call(words(read)), read);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "TS.ADD {a} 1 1, RPUSH {a}_SUM_10 x, +TSDB-TYPE",
    "RPUSH {a}_SUM_10 x, TS.ADD {a} 1 1, +list"
  })
  void aWriteWaitsForADestinationsLock(String drafted, String other, String type) {
    DraftingShard.Draft draft = shard.newDraft();
    draft.run(words(drafted));
    Args args = MeteredShard.args(words(other));
    CommandSpec spec = Objects.requireNonNull(shard.node.table.resolve(args));
    assertTrue(Objects.requireNonNull(shard.node.shard.limits().locks).conflicts(spec, args, 0));
    draft.commit();
    assertEquals(type, shard.node.call("TYPE", "{a}_SUM_10").strip());
  }

  @Test
  void aNewSeriesCountsAsLinkedAtOnce() {
    Command.Builder add = Command.newBuilder();
    words("TS.ADD {a} 1 1").forEach(word -> add.addWords(ByteString.copyFromUtf8(word)));
    Step.Builder step =
        Step.newBuilder().setCaller(Caller.newBuilder().setProtocol(2)).setCommand(add);
    assertTrue(shard.newDraft().run(step).getLinked());
  }
}
