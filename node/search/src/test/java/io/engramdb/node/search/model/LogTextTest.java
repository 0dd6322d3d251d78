package io.engramdb.node.search.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.LogText;
import org.junit.jupiter.api.Test;

class LogTextTest {
  @Test
  void aClientCannotStartOrFillALine() {
    assertEquals("\"a\\x0d\\x0a\\x22b\"", LogText.of("a\r\n\"b"));
    assertEquals('"' + "x".repeat(200) + "\"...", LogText.of("x".repeat(5000)));
  }
}
