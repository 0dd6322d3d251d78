package io.engramdb.node.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.Args;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.snapshot.time.LogTime;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class OperationTest {
  private static final Stamp STAMP = new Stamp(0x0102030405L, 300, 7);
  private static final byte[] KEY = {'k'};
  private static final byte[] VALUE = {'v'};

  private record Sample(Operation operation, String hex, String command) {}

  /** Logs, snapshots and other regions hold these bytes, so they must not change. */
  private static final List<Sample> SAMPLES =
      List.of(
          new Sample(Operation.delete(STAMP, 3, KEY), "01000102030405ac0207", "del k"),
          new Sample(Operation.eviction(STAMP, 3, KEY), "01000102030405ac020701", "del k"),
          new Sample(
              Operation.putString(STAMP, 3, KEY, ByteRange.of(VALUE), Entry.NO_EXPIRY),
              "02000102030405ac02070076",
              "set k v"),
          new Sample(
              Operation.putString(STAMP, 3, KEY, ByteRange.of(VALUE), 1L << 35),
              "02000102030405ac020780808080800176",
              "set k v PXAT 34359738368"),
          new Sample(
              Operation.putValue(STAMP, 3, KEY, VALUE, Entry.NO_EXPIRY),
              "03000102030405ac02070076",
              "restore k 0 v REPLACE ABSTTL"),
          new Sample(
              Operation.of(STAMP, 3, Args.of("IncrBy", "k", "5")),
              "04000102030405ac020706696e637262790135",
              "incrby k 5"),
          new Sample(
              Operation.of(STAMP, 3, Args.of("XGROUP", "DESTROY", "k", "g")),
              "04000102030405ac0207067867726f75700744455354524f590167",
              "xgroup DESTROY k g"));

  @Test
  void storedBodiesKeepTheirMeaning() {
    for (Sample sample : SAMPLES) {
      byte[] body = HexFormat.of().parseHex(sample.hex);
      Operation decoded = Operation.decode(3, KEY, body);
      assertEquals(sample.operation, decoded);
      assertEquals(STAMP, decoded.stamp());
      assertEquals(STAMP, Operation.stampOf(body, 0, body.length));
      assertEquals(sample.command, decoded.command().toString());
    }
  }

  @Test
  void onlyDataCommandsAreAccepted() {
    String header = "04000102030405ac0207";
    for (String name : List.of("flushall", "config", "eval", "rename", "migrate", "future")) {
      byte[] word = Args.of(name).copy(0);
      String hex =
          header + String.format(Locale.ROOT, "%02x", word.length) + HexFormat.of().formatHex(word);
      IllegalArgumentException refusal =
          assertThrows(
              IllegalArgumentException.class,
              () -> Operation.decode(0, KEY, HexFormat.of().parseHex(hex)));
      assertEquals("'" + name + "' is not accepted from a region", refusal.getMessage());
    }
  }

  @Test
  void aDamagedBodyIsRefusedOrUsable() {
    Random random = new Random(1);
    int refused = 0;
    for (int i = 0; i < 3000; i++) {
      byte[] whole = SAMPLES.get(i % SAMPLES.size()).operation.body();
      byte[] body = Arrays.copyOf(whole, random.nextBoolean() ? whole.length : random.nextInt(30));
      if (body.length > 0) {
        body[random.nextInt(body.length)] = (byte) random.nextInt();
      }
      Operation operation;
      try {
        operation = Operation.decode(0, KEY, body);
      } catch (IllegalArgumentException expected) {
        refused++;
        continue;
      }
      assertTrue(operation.command().count() > 0);
    }
    assertTrue(refused > 1000, refused + " were refused");
  }

  @Test
  void theOperationsOfOneRegionAndMillisecondStayTogether() {
    List<Stamp> ordered =
        List.of(
            Stamp.ZERO,
            new Stamp(5, 1, 1),
            new Stamp(5, 900, 1),
            new Stamp(5, 1, 2),
            new Stamp(6, 0, 1),
            Stamp.MAX);
    assertEquals(ordered, ordered.reversed().stream().sorted().toList());
  }

  @Test
  void theStampOfALaterEraKeepsItsFormat() {
    Stamp stamp = new Stamp(LogTime.of(2, 1_700_000_000_000L), 3, 1);
    byte[] body = HexFormat.of().parseHex("410002018bcfe568000301");
    assertEquals(Operation.delete(stamp, 0, new byte[1]), Operation.decode(0, new byte[1], body));
    assertEquals(1_700_000_000_000L, Operation.stampOf(body, 0, body.length).ms());
  }
}
