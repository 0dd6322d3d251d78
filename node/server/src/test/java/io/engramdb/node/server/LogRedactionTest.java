package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.LogRedaction;
import io.engramdb.node.base.LogText;
import org.junit.jupiter.api.Test;

class LogRedactionTest {
  private static String redact(String text) {
    return LogRedaction.apply(text);
  }

  @Test
  void quotedTextIsHiddenWhateverItContains() {
    assertEquals(
        "the key <hidden>: <hidden> (3)\n",
        redact("the key " + LogText.of("a\"b\nc\\") + ": " + LogText.of("é") + " (3)\n"));
    assertEquals(
        "with args beginning with: <hidden>\n", redact("with args beginning with: 'k' 'v' \n"));
    assertEquals("key <hidden> of <hidden>.", redact("key \"a\\\"b\" of \"c\\\\\"."));
    assertEquals("input: <hidden>\n\tat C:\\x 'é'", redact("input: \"open\\\n\tat C:\\x 'é'"));
  }
}
