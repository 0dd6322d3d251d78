package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class RestoreTimeTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-12-25T01:07:55Z",
        "2026-12-25 01:07:55Z",
        "2026-12-25T01:07:55+0000",
        "20261225T010755Z",
        "2026-12-25 02:07:55 +01:00",
        "2026-12-24 20:07:55-05",
        "2026-12-25 01:07:55 UTC",
        "2026-12-25t01:07:55,000z",
        "2026-12-25 01:07:55.000000 +0000 UTC",
        "2026-12-25 02:07:55 Europe/Berlin",
        "1798160875",
        "1798160875000",
        "1798160875.0"
      })
  void spellingsOfOneMoment(String text) {
    assertEquals(
        Instant.parse("2026-12-25T01:07:55Z"), Instant.ofEpochMilli(RestoreTime.parseMs(text)));
  }

  @ParameterizedTest
  @CsvSource({
    "2026-12-25 01:07:55, add Z for UTC",
    "20261225010755, add Z for UTC",
    "2026-12-25 01:07 CST, add Z for UTC",
    "2026-12-25, add the time of day",
    "20261225, add the time of day",
    "01/02/2026 01:07Z, year first",
    "2026-10-25 02:30 Europe/Berlin, add an offset",
    "2026-02-30T01:07Z, Invalid date"
  })
  void anAmbiguousTimeSaysWhatToAdd(String text, String advice) {
    CommandRun run = CommandRun.of("up", "--restore", "file:/x", "--dry-run", "--to-time", text);
    assertEquals(ExitCode.USAGE, run.code());
    assertTrue(run.err().contains(advice), run::toString);
  }
}
