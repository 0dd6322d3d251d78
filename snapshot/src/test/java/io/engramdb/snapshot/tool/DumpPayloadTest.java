package io.engramdb.snapshot.tool;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.RdbException;
import io.engramdb.snapshot.rdb.RdbFault;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbVisitor;
import io.engramdb.testing.rdb.RedisServer;
import io.engramdb.testing.rdb.ServerContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Payloads of DUMP and FUNCTION DUMP, with a real server at the other end. */
@Tag("cluster")
class DumpPayloadTest {
  /** What is read: of the servers that tests are run with, the newest writes it. */
  private static final int NEWEST = RdbVersion.NEWEST_READ;

  /** DUMP of redis-server 8.8: two entries, of which one was delivered and given back (XNACK). */
  private static final String STREAM_OF_REDIS_8_8 =
      "1b0110000001a2a72a2a6c00000000000000002d2d000000110002010001010181610200010201000100018162"
          + "02040100010001010101018163028164020601ff0281000001a2a72a2a6c0181000001a2a72a2a6c00000002"
          + "01016781000001a2a72a2a6c010202000001a2a72a2a6c0000000000000000000000000000000001000001a2"
          + "a72a2a6c00000000000000016c2a2aa7a201000001010263316c2a2aa7a20100006c2a2aa7a2010000010000"
          + "01a2a72a2a6c000000000000000101000001a2a72a2a6c0000000000000000406440640102703101026d3181"
          + "000001a2a72a2a6c0001000e004c202bf29a1e9898";

  @TempDir Path temp;

  private static byte[] latin(Object text) {
    return text.toString().getBytes(StandardCharsets.ISO_8859_1);
  }

  private static RdbKey key(String name) {
    return new RdbKey(0, latin(name), RdbKey.NO_EXPIRY);
  }

  private static String show(byte[] payload, String name) throws IOException {
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    JsonOutput out = JsonOutput.to(shown);
    JsonKeys keys = new JsonKeys(out, Long.MAX_VALUE);
    DumpPayload.decode(payload, NEWEST, RdbLimits.DEFAULT, key(name), keys);
    out.flush();
    return shown.toString(StandardCharsets.US_ASCII);
  }

  /** Passes a payload's value on to a writer. */
  private static byte[] encodeAgain(byte[] payload, int version) throws IOException {
    return DumpPayload.encode(
        version,
        true,
        visitor -> DumpPayload.decode(payload, NEWEST, RdbLimits.DEFAULT, key("k"), visitor));
  }

  @Test
  void payloadsGoToAServerAndBack() throws IOException {
    Random random = new Random(42);
    try (RedisServer server = RedisServer.start(temp)) {
      int serversVersion = server.rdbVersion();
      ServerContent.fill(server, random);
      for (Object name : (List<?>) server.call("KEYS", "*")) {
        byte[] dumped = latin(server.call("DUMP", latin(name)));
        long expireAtMs = Math.max(0, (Long) server.call("PEXPIRETIME", latin(name)));
        Object digest = server.call("DEBUG", "DIGEST-VALUE", latin(name));
        for (int version : new int[] {9, 10, serversVersion}) {
          byte[] again = encodeAgain(dumped, version);
          server.call("RESTORE", latin(name), expireAtMs, again, "REPLACE", "ABSTTL");
          assertEquals(digest, server.call("DEBUG", "DIGEST-VALUE", latin(name)));
          if (version == serversVersion) {
            assertEquals(show(dumped, "k"), show(again, "k"));
          }
        }
      }
    }
  }

  @Test
  void functionsGoToAServerAndBack() throws IOException {
    try (RedisServer server = RedisServer.start(temp)) {
      ServerContent.fill(server, new Random(42));
      String before = ServerContent.details(server);
      List<byte[]> sources =
          DumpPayload.decodeFunctions(
              latin(server.call("FUNCTION", "DUMP")), NEWEST, RdbLimits.DEFAULT);
      assertEquals(2, sources.size());
      server.call("FUNCTION", "FLUSH");
      server.call(
          "FUNCTION", "RESTORE", DumpPayload.encodeFunctions(server.rdbVersion(), true, sources));
      assertEquals(before, ServerContent.details(server));
    }
  }

  @Test
  void aPayloadIsTheBytesThatAServerMakes() throws IOException {
    try (RedisServer server = RedisServer.start(temp)) {
      int version = server.rdbVersion();
      server.call("SET", "k", "12345");
      byte[] ours =
          DumpPayload.encode(version, true, visitor -> visitor.string(key("k"), latin("12345")));
      assertArrayEquals(latin(server.call("DUMP", "k")), ours);
      server.call("DEL", "k");
      server.call("HSET", "k", "field", "value");
      byte[] hash =
          DumpPayload.encode(
              version,
              true,
              visitor -> {
                visitor.beginHash(key("k"), 1, false);
                visitor.field(latin("field"), latin("value"), RdbKey.NO_EXPIRY);
                visitor.endKey();
              });
      assertArrayEquals(latin(server.call("DUMP", "k")), hash);
    }
  }

  private static RdbFault fault(byte[] payload) {
    return assertThrows(RdbException.class, () -> show(payload, "k")).fault();
  }

  @Test
  void aDamagedPayloadIsRefusedBeforeAnythingIsTold() throws IOException {
    byte[] good =
        DumpPayload.encode(10, false, visitor -> visitor.string(key("k"), latin("a value")));
    assertTrue(show(good, "k").contains("\"string\""));
    for (int i = 0; i < good.length; i++) {
      for (int bit = 0; bit < 8; bit++) {
        byte[] damaged = good.clone();
        damaged[i] ^= (byte) (1 << bit);
        RdbFault fault = fault(damaged);
        assertTrue(
            fault == RdbFault.CHECKSUM || fault == RdbFault.UNSUPPORTED_VERSION, fault::toString);
      }
    }
    assertEquals(RdbFault.TRUNCATED, fault(new byte[3]));
    byte[] newer = good.clone();
    newer[newer.length - 10] = NEWEST + 1;
    assertEquals(RdbFault.UNSUPPORTED_VERSION, fault(newer));
    byte[] zeroChecksum = good.clone();
    java.util.Arrays.fill(zeroChecksum, good.length - 8, good.length, (byte) 0);
    assertEquals(RdbFault.CHECKSUM, fault(zeroChecksum), "zero has no meaning here");
  }

  @Test
  void aStreamOfRedis88IsWrittenAsItWas() throws IOException {
    byte[] theirs = HexFormat.of().parseHex(STREAM_OF_REDIS_8_8);
    String shown = show(theirs, "q");
    assertTrue(shown.contains("\"length\":2"), shown);
    String released = "{\"id\":\"1798100888172-0\",\"consumer\":\"\",\"deliveryTimeMs\":0";
    assertTrue(shown.contains(released), shown);
    assertTrue(shown.contains("{\"id\":\"1798100888172-1\",\"consumer\":\"YzE=\""), shown);
    assertTrue(shown.contains("\"entry\":\"1798100888172-0\""), shown);
    assertEquals(shown, show(encodeAgain(theirs, RdbVersion.REDIS_8_8), "q"));
  }

  @Test
  void olderServersGetReleasedEntriesAtAConsumerWithoutAName() throws IOException {
    byte[] theirs = HexFormat.of().parseHex(STREAM_OF_REDIS_8_8);
    String before = show(encodeAgain(theirs, RdbVersion.REDIS_8_6), "q");
    assertTrue(before.contains("\"name\":\"\""), before);
    assertTrue(before.contains("idempotence"), before);
    String old = show(encodeAgain(theirs, RdbVersion.REDIS_7_0), "q");
    assertTrue(old.contains("\"name\":\"\""), old);
    assertTrue(!old.contains("idempotence"), old);
  }

  @Test
  void aFunctionIsNoValueAndAValueIsNoFunction() throws IOException {
    byte[] functions = DumpPayload.encodeFunctions(10, true, List.of(latin("#!lua name=x")));
    assertEquals(RdbFault.UNKNOWN_TYPE, fault(functions));
    byte[] value = DumpPayload.encode(10, true, visitor -> visitor.string(key("k"), latin("v")));
    RdbException e =
        assertThrows(
            RdbException.class, () -> DumpPayload.decodeFunctions(value, 10, RdbLimits.DEFAULT));
    assertEquals(RdbFault.MALFORMED, e.fault());
  }

  @Test
  void whatAVersionLacksIsRefused() {
    DumpPayload.Value expiring =
        visitor -> {
          visitor.beginHash(key("k"), RdbVisitor.UNKNOWN_COUNT, true);
          visitor.field(latin("f"), latin("v"), 1_900_000_000_000L);
          visitor.endKey();
        };
    RdbRefusal refusal =
        assertThrows(RdbRefusal.class, () -> DumpPayload.encode(11, true, expiring));
    assertTrue(refusal.getMessage().contains("version 11"), refusal.getMessage());
  }
}
