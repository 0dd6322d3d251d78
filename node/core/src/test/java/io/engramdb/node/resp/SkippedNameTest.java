package io.engramdb.node.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SkippedNameTest {
  @ParameterizedTest
  @CsvSource({
    "*2|$5|watch|$9000|, watch",
    "'watch ', watch",
    "'  \"WATCH\" \"', WATCH",
    "*2|$9000|, ''"
  })
  void theNameOfASkippedRequestIsKept(String start, String name) {
    DecoderFeed feed = DecoderFeed.all("PING\r\n" + start.replace("|", "\r\n") + "x".repeat(5000));

    feed.skip();

    assertEquals(List.of(name), DecoderFeed.words(feed.decoder().skippedName()));
  }
}
