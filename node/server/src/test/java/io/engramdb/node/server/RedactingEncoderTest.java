package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.search.model.LogText;
import org.junit.jupiter.api.Test;

class RedactingEncoderTest {
  private static String redact(String text) {
    return new String(RedactingEncoder.redact(text.getBytes(UTF_8)), UTF_8);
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
