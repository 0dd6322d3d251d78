package io.engramdb.node.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SourceEntryTest {

  private static List<String> said(String request) {
    byte[][] words =
        Arrays.stream(request.split(" "))
            .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
            .toArray(byte[][]::new);
    List<String> commands = new ArrayList<>();
    for (byte[][] each : SourceEntry.asClient(words)) {
      List<String> text = new ArrayList<>();
      for (byte[] word : each) {
        text.add(new String(word, StandardCharsets.ISO_8859_1));
      }
      commands.add(String.join(" ", text));
    }
    return commands;
  }

  @Test
  void whatClientsMaySayStaysAsItIs() {
    for (String request :
        List.of(
            "SET k v",
            "XADD k 1-1 IDMP v",
            "XADD k NOMKSTREAM MAXLEN = 5 ACKED 1-1 LIMIT 5",
            "XTRIM k MINID = 5-1 DELREF")) {
      assertEquals(List.of(request), said(request));
    }
  }

  @Test
  void theLimitOfADecidedTrimIsLeftOut() {
    assertEquals(List.of("XTRIM k MAXLEN = 5 ACKED"), said("XTRIM k MAXLEN = 5 LIMIT 9 ACKED"));
    assertEquals(List.of("XADD k MINID 5 7-1 f v"), said("XADD k MINID 5 LIMIT 9 7-1 f v"));
  }

  @Test
  void theMessageOfAProducerIsRecorded() {
    assertEquals(
        List.of("XADD k MAXLEN 5 7-1 f v", "XIDMPRECORD k p i 7-1"),
        said("XADD k IDMP p i MAXLEN 5 7-1 f v"));
    assertEquals(
        List.of(
            "XADD k 7-1 a b",
            "XIDMPRECORD k p \u00d6\u00d9\bX\u009f\tj\u0089G\to-\u00dd\u009d\u00c0\u009c 7-1"),
        said("XADD k IDMPAUTO p 7-1 a b"));
    assertEquals(List.of("XADD k MAXLEN 0 7-1 f v"), said("XADD k IDMP p i MAXLEN 0 7-1 f v"));
    assertEquals(List.of("XADD k MINID 9 7-1 f v"), said("XADD k IDMP p i MINID 9 7-1 f v"));
    assertEquals(List.of(), said("XADD k IDMP p i * f v"), "it had come before");
  }
}
