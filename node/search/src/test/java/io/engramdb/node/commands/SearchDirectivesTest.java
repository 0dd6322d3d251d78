package io.engramdb.node.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SearchDirectivesTest {
  private final ServerHarness harness = new ServerHarness(false);

  @Test
  void theLimitsOfSearchWaitForTheirFeatureVersion() {
    assertEquals("+OK", harness.run("CONFIG", "SET", "search-min-prefix", "2"));
    String refusal = harness.run("CONFIG", "SET", "search-min-prefix", "1");
    assertTrue(refusal.startsWith("-ERR 'search-min-prefix' needs feature version 3"), refusal);
    harness.keyspaces.features().set(FeatureVersion.LATEST);
    assertEquals("+OK", harness.run("CONFIG", "SET", "search-min-prefix", "1"));
  }
}
