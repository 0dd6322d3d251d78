package io.engramdb.operator.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.config.ManagerLocks;
import io.engramdb.node.orchestration.MemberSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PrecedenceTest {
  private static final MemberSettings ALL =
      new MemberSettings(Map.of("app", "user app on"), Map.of("timeout", "5", "maxclients", "9"));

  private static MemberSettings leftBy(String locks) {
    return new Precedence(ManagerLocks.parse(locks)).settings(ALL);
  }

  @Test
  void operatorRepairsOnlyWhatNoControlPlaneHasSet() {
    assertEquals(ALL, leftBy(""));
    assertEquals(
        new MemberSettings(ALL.users(), Map.of("maxclients", "9")), leftBy("engram_admin timeout"));
    assertEquals(new MemberSettings(Map.of(), ALL.directives()), leftBy("engram_admin users:all"));
  }
}
