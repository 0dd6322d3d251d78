package io.engramdb.node.importer;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.replication.SourceLink;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EarliestExpiryTest {
  private long nowMs = 1_000_000;
  private final EarliestExpiry earliest = new EarliestExpiry(() -> Instant.ofEpochMilli(nowMs));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "EXPIRE k 60",
        "pexpire k 60000 GT",
        "EXPIREAT k 1060",
        "PEXPIREAT k 1060000",
        "SETEX k 60 v",
        "PSETEX k 60000 v",
        "SET k v NX ex 60",
        "SET k PX PXAT 1060000",
        "HPEXPIREAT k 1060000 FIELDS 1 f",
        "HSETEX k FNX PXAT 1060000 FIELDS 1 f v",
        "MSETEX 1 k v EXAT 1060",
        "INCREX k PX 60000"
      })
  void aTimePassesAfterAMinute(String command) {
    add(command);
    nowMs += 50_000;
    assertFalse(earliest.hasPassed());
    nowMs += 10_000;
    assertTrue(earliest.hasPassed());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k v",
        "SET k v KEEPTTL",
        "HSET k EX 1",
        "PERSIST k",
        "EXPIRE k 9223372036854775807"
      })
  void otherCommandsSetNoNearTime(String command) {
    add(command);
    nowMs += 1_000_000_000;
    assertFalse(earliest.hasPassed());
  }

  @ParameterizedTest
  @ValueSource(strings = {"RESTORE k 0 payload", "PEXPIREAT k soon"})
  void anUnknownTimeCountsAsPassed(String command) {
    add(command);
    assertTrue(earliest.hasPassed());
  }

  private void add(String command) {
    earliest.add(Stream.of(command.split(" ", -1)).map(SourceLink::ascii).toArray(byte[][]::new));
  }
}
