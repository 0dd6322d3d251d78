package io.engramdb.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class BinaryTextTest {
  @Test
  void quotedBytesReadBackUnchanged() {
    Random random = new Random(1);
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = new byte[random.nextInt(6)];
      random.nextBytes(bytes);
      String quoted = BinaryText.quoted(bytes);
      assertArrayEquals(
          bytes, BinaryText.unescape(quoted.substring(1, quoted.length() - 1).getBytes(UTF_8)));
    }
    assertEquals("\"café\\n\\x1b\"", BinaryText.quoted("café\n\033".getBytes(UTF_8)));
  }

  @Test
  void incompleteEscapesAreRefused() {
    for (String text : List.of("a\\", "\\x", "\\x1", "\\xzz", "\\q")) {
      assertThrows(
          IllegalArgumentException.class, () -> BinaryText.unescape(text.getBytes(UTF_8)), text);
    }
  }

  @Test
  void jsonMarksBytesThatAreNotUtf8() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    LineOutput out = new LineOutput(bytes);
    out.json(
        Map.of("k", List.of("é".getBytes(UTF_8), new byte[] {-1}, new byte[] {-19, -96, -128})));
    out.json(Map.of("score", Double.POSITIVE_INFINITY));
    out.flush();
    assertEquals(
        """
        {"k":["é",{"base64":"/w=="},{"base64":"7aCA"}]}
        {"score":"Infinity"}
        """,
        bytes.toString(UTF_8));
  }
}
