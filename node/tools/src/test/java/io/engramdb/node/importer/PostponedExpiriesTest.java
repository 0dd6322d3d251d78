package io.engramdb.node.importer;

import static io.engramdb.node.replication.SourceLink.ascii;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.replication.SourceLink;
import io.engramdb.node.replication.StreamPlayer.Command;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases that need a fixed clock or a full table. ImportExpiryTest has a real source. */
class PostponedExpiriesTest {
  private final PostponedExpiries expiries =
      new PostponedExpiries(InstantSource.fixed(Instant.EPOCH));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k v PXAT 600000",
        "SETEX k 600 v",
        "PEXPIREAT k 600000",
        "RESTORE k 600000 payload REPLACE ABSTTL",
        "MSETEX 2 other KEEPTTL k v PXAT 600000",
        "RENAME other k"
      })
  void aTimeOfTheSourceThatEqualsTheTemporaryOneIsNotUndone(String command) {
    expiries.postpone(0, ascii("k"), 5000);

    assertEquals(List.of(command), follow(command));

    // Only a key with a temporary time would lose the condition.
    assertEquals(List.of("PEXPIREAT k 700000 GT"), follow("PEXPIREAT k 700000 GT"));
  }

  @Test
  void withoutRoomAKeyKeepsItsTimeAndACopyGetsItAtOnce() {
    for (int i = 0; i < PostponedExpiries.MAX_KEYS; i++) {
      assertEquals(PostponedExpiries.GRACE_MS, expiries.postpone(0, ascii("k" + i), 5000));
    }
    assertEquals(5000, expiries.postpone(0, ascii("further"), 5000));

    assertEquals(List.of("RENAME k0 renamed"), follow("RENAME k0 renamed"));
    List<String> sent = follow("COPY renamed copy");
    assertEquals(2, sent.size());
    assertEquals("EVAL 1 copy 600000 5000", sent.getLast().replaceFirst("if .* return 1 ", ""));
  }

  private List<String> follow(String command) {
    byte[][] words = Stream.of(command.split(" ")).map(SourceLink::ascii).toArray(byte[][]::new);
    return expiries.follow(new Command(0, words)).stream()
        .map(PostponedExpiriesTest::text)
        .toList();
  }

  private static String text(Command command) {
    return Stream.of(command.words())
        .map(word -> new String(word, US_ASCII))
        .collect(Collectors.joining(" "));
  }
}
