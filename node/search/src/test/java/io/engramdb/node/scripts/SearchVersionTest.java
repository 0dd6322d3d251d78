package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Definitions that release 0.3 cannot read wait for the feature version. */
@NullMarked
class SearchVersionTest {

  @ParameterizedTest
  @CsvSource({
    "FT.CREATE j SCHEMA s GEOSHAPE, GEOSHAPE",
    "FT.CREATE j LANGUAGE chinese SCHEMA t TEXT, LANGUAGE chinese",
    "FT.CREATE j MINSTEMSIZE 5 SCHEMA t TEXT, MINSTEMSIZE",
    "FT.CREATE j PUNCTUATION . SCHEMA t TEXT, PUNCTUATION",
    "FT.ALTER i SCHEMA ADD u TEXT PHONETIC dm:en, PHONETIC",
    "FT.SYNUPDATE i g a b, FT.SYNUPDATE",
    "FT._SYNMERGE i g a g b, FT.SYNUPDATE",
    "FT.SYNDUMP i, FT.SYNDUMP"
  })
  void isRefusedUntilAllNodesAreUpgraded(String command, String subject) {
    TestShard shard = new TestShard(2, 1000, 1);
    shard.keyspaces().features().set(FeatureVersion.EXTENSIONS);
    assertEquals("+OK\r\n", shard.run(Args.of("FT.CREATE", "i", "SCHEMA", "t", "TEXT")));
    shard.commit();
    Args request = Args.of(command.split(" ", -1));
    String refusal = shard.run(request);
    assertTrue(refusal.startsWith("-ERR " + subject + " needs feature version 3"), refusal);
    shard.keyspaces().features().set(FeatureVersion.LATEST);
    assertFalse(shard.run(request).startsWith("-"));
  }
}
