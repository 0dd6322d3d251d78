package io.engramdb.control.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.orchestration.Advice;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CallerTextTest {
  private final CallerText text = new CallerText(Path.of("/plane"));

  /** Whatever the command line says, the API says the words of its own table. */
  @Test
  void everyAdviceIsReplacedWhole() {
    for (Advice advice : Advice.values()) {
      String answer = text.rewrite("it failed" + advice.text("/a$1\\b", "/a$1\\b"));
      assertEquals("it failed" + CallerText.wording(advice), answer, advice.name());
      assertFalse(answer.matches(".*(--|engram |/a).*"), answer);
    }
  }

  @Test
  void theTextAroundAnArgumentStays() {
    assertEquals(
        "n2 is down and n3 too",
        text.rewrite("n2 is down" + Advice.REPLACE_MEMBER.text("n2") + " and n3 too"));
    assertEquals(
        "it failed; delete the cluster, and create it again",
        text.rewrite("it failed" + Advice.CREATE_AGAIN.text("/my plane/clusters/a")));
  }
}
