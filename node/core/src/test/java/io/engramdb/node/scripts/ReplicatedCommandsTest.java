package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Keyspaces;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A primary that follows another server: what that one sends, and what clients do beside it. */
class ReplicatedCommandsTest {
  private final TestShard shard = new TestShard(2, ScriptFile.DEFAULT_CLOCK_MS, 1);

  private void expect(String request, String reply) {
    assertEquals(reply, shard.execute(Args.of(request.split(" "))).toString(), request);
  }

  @Test
  void onlyWhatServersReplicateIsRun() {
    shard.follow(true);
    for (String command :
        List.of(
            "SET k",
            "SET",
            "GET k",
            "WATCH k",
            "MULTI",
            "EXEC",
            "SCRIPT KILL",
            "SCRIPT",
            "NONSENSE",
            "EVAL return(1) 0")) {
      assertNotNull(shard.replicate(command.split(" ")), command);
    }
    assertEquals(List.of(), shard.commit());
  }

  @Test
  void sourcesOfAllVersionsAreUnderstood() {
    shard.follow(true);
    for (String command :
        List.of("SCRIPT LOAD return(1)", "SCRIPT FLUSH", "PFADD h a", "PFCOUNT h", "FLUSHALL")) {
      assertNull(shard.replicate(command.split(" ")), command);
    }
    assertEquals(
        List.of("SCRIPT load return(1)", "SCRIPT flush", "PFADD h a", "PFCOUNT h", "FLUSHALL"),
        shard.commit());
  }

  @Test
  void producerSettingsAndTrimmedMessagesOfTheSourceAreKept() {
    shard.limits().idempotenceSeconds = 500;
    List<String> effects =
        List.of(
            "XADD s MAXLEN = 0 1-0 f v",
            "XCFGSET s IDMP-DURATION 500 IDMP-MAXSIZE 100",
            "XIDMPRECORD s producer message 1-0");
    for (String effect : effects) {
      assertNull(shard.replicate(effect.split(" ")), effect);
    }
    assertEquals(effects, shard.commit());
  }

  @Test
  void clientsThatMayWriteMeetWhatHasExpired() {
    expect("SET k old PX 1", "+OK");
    expect("SET other old PX 1", "+OK");
    shard.commit();
    shard.follow(false);
    shard.advance(2);
    expect("GET other", "_");
    assertEquals(List.of(), shard.commit(), "a read leaves it to the source");
    expect("SETNX k new", ":1");
    shard.commit();
    assertEquals(2, shard.keyspaces().keyCount());
    expect("GET k", "\"new\"");
    Keyspaces replica = shard.replayed();
    assertEquals(2, replica.keyCount());
    assertEquals(-1, expiryOf(replica, "k"), "a replica has the new one too");
  }

  @Test
  void whatTheSourceSaysThatAGroupHasReadIsTaken() {
    shard.follow(true);
    for (String command :
        List.of("XADD s 1-0 f v", "XGROUP CREATE s g 0", "XGROUP SETID s g 1-0 ENTRIESREAD 5")) {
      assertNull(shard.replicate(command.split(" ")), command);
    }
    assertEquals("XGROUP SETID s g 1-0 ENTRIESREAD 5", shard.commit().getLast());
    assertEquals(KeyspaceText.of(shard.keyspaces()), KeyspaceText.of(shard.replayed()));
  }

  private static long expiryOf(Keyspaces of, String key) {
    var entry = of.database(0).find(key.getBytes());
    assertNotNull(entry);
    return entry.expires() ? of.database(0).expireAtMs(entry) : -1;
  }
}
