package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.KeyspaceValidator;
import io.engramdb.node.engine.value.StreamValue;
import org.junit.jupiter.api.Test;

/** XREADGROUP CLAIM: consumers ask again and again for what has been pending for long. */
class ClaimInTurnTest {
  private final TestShard shard = new TestShard(2, ScriptFile.DEFAULT_CLOCK_MS, 1);

  private String ask(String request) {
    return shard.execute(Args.of(request.split(" "))).toString();
  }

  @Test
  void whoseTurnItIsIsFoundOutOnceEvenIfNothingCanBeClaimed() {
    ask("XADD s 1-1 f v");
    ask("XGROUP CREATE s g 0");
    ask("XREADGROUP GROUP g c STREAMS s >");
    shard.commit();
    assertEquals("_", ask("XREADGROUP GROUP g c CLAIM 1000 STREAMS s >"));
    assertEquals(0, shard.commit().size());
    var entry = shard.keyspaces().database(0).find("s".getBytes());
    assertNotNull(entry);
    var group = ((StreamValue) entry.value()).group(Bytes.utf8("g"));
    assertNotNull(group);
    assertTrue(group.isClaimedInTurn());
    KeyspaceValidator.validate(shard.keyspaces());
    long before = shard.keyspaces().changeCount();
    assertEquals("_", ask("XREADGROUP GROUP g c CLAIM 1000 STREAMS s >"));
    assertEquals(before, shard.keyspaces().changeCount());
    shard.commit();
    shard.advance(1000);
    assertTrue(ask("XREADGROUP GROUP g c CLAIM 1000 STREAMS s >").contains("1-1"));
  }
}
