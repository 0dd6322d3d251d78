package io.engramdb.snapshot.rdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.snapshot.rdb.ModuleData.Blob;
import io.engramdb.snapshot.rdb.ModuleData.Float32;
import io.engramdb.snapshot.rdb.ModuleData.Float64;
import io.engramdb.snapshot.rdb.ModuleData.Int64;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import io.engramdb.snapshot.tool.RdbCheck;
import io.engramdb.snapshot.tool.RdbDump;
import io.engramdb.snapshot.tool.RdbReport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values of modules that the reader accepts. */
@NullMarked
class ModuleDataTest {
  private static final String NAME = "a-Z_09xyz";
  private static final RdbKey KEY = new RdbKey(0, new byte[] {'k'}, 5000);
  private static final ModuleData EVERY_ITEM =
      new ModuleData(
          NAME, 1023, List.of(new Int64(-1), new Float32(1.5f), new Float64(-0.25), blob("12")));

  private static Blob blob(String text) {
    return new Blob(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static ModuleData of(Item... items) {
    return new ModuleData(NAME, 0, List.of(items));
  }

  private static byte[] file(ModuleData data) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbWriter writer = new RdbWriter(out, RdbVersion.REDIS_7_2, true);
    writer.header(writer.version());
    writer.module(KEY, data);
    writer.end();
    return out.toByteArray();
  }

  private static String digest(ModuleData data) {
    RdbDigest digest = new RdbDigest();
    digest.module(KEY, data);
    return digest.value();
  }

  private static RdbDigest read(byte[] file, RdbLimits limits) throws IOException {
    RdbDigest digest = new RdbDigest();
    RdbReader.of(file, limits, ModulePolicy.FAIL).acceptModules(NAME::equals).read(digest);
    return digest;
  }

  @Test
  void aPayloadOfRedisJsonIsWrittenAgainByteForByte() throws IOException {
    byte[] payload = Base64.getDecoder().decode("B4FF4lI435EsBAUB9gAOADN8EQew3zte");
    List<ModuleData> found = new ArrayList<>();
    DumpPayload.decode(
        ByteBuffer.wrap(payload),
        RdbVersion.NEWEST_READ,
        RdbLimits.DEFAULT,
        ReadMemory.UNLIMITED,
        "ReJSON-RL"::equals,
        KEY,
        new KeyVisitor() {
          @Override
          protected void begin(RdbKey key, Kind kind, long count) {}

          @Override
          public void module(RdbKey key, ModuleData data) {
            found.add(data);
          }
        });
    ModuleData data = found.getFirst();
    assertEquals(4, data.encodingVersion());
    assertArrayEquals(
        payload, DumpPayload.encode(RdbVersion.REDIS_8_8, true, to -> to.module(KEY, data)));
  }

  @Test
  void theDigestSurvivesAFileAndTellsValuesApart() throws IOException {
    Set<String> digests = new HashSet<>();
    for (ModuleData data :
        List.of(
            EVERY_ITEM,
            of(),
            new ModuleData(NAME, 1, List.of()),
            of(new Int64(0)),
            of(new Float32(0)),
            of(new Float64(0)),
            of(blob("")),
            of(blob("a"), blob("b")),
            of(blob("b"), blob("a")),
            of(blob("ab".repeat(500))))) {
      assertEquals(digest(data), read(file(data), RdbLimits.DEFAULT).value());
      assertTrue(digests.add(digest(data)), data::toString);
    }
  }

  /** Manifests store the digest, so it must never change. */
  @Test
  void theDigestIsStable() {
    assertEquals("903db9f4381a15502f0043f8700b7b80", digest(EVERY_ITEM));
  }

  private static ModuleData large(String module) {
    return new ModuleData(module, 1, Collections.nCopies(40, blob("x".repeat(30_000))));
  }

  /** Release 0.3 has computed the first three. */
  @Test
  void theDigestOfLargeValuesIsStable() {
    assertEquals("d012829982a3438aacae3e9afd184781", digest(large("ReJSON-RL")));
    assertEquals("7eea98733dd9394f6d72b7bee5ca3aa9", digest(large("MBbloom--")));
    assertEquals("5b265c97ee740b30b2fcfd0c7dd10a90", digest(large("bloomfltr")));
    assertEquals("9e7abbde8323123b69fd86a82c062f8b", digest(large(NAME)));
  }

  @Test
  void theDigestIsTheSameForWholeAndStreamedValues() throws IOException {
    int boundary = (1 << 20) - 2 * ModuleData.ITEM_BYTES;
    for (int length = boundary - 1; length <= boundary + 1; length++) {
      ModuleData data = of(new Int64(1), blob("x".repeat(length)));
      RdbDigest fed = new RdbDigest();
      ModuleItems.of(data.items()).drainTo(new ModuleFeed(fed, KEY, NAME, 0));
      assertEquals(digest(data), fed.value());
      assertEquals(digest(data), read(file(data), RdbLimits.DEFAULT).value());
    }
  }

  @Test
  void aStreamedValueHasOnlyTheLimitOfAValue() throws IOException {
    byte[] file = file(large(NAME));
    RdbLimits limits = RdbLimits.DEFAULT.withStringSizeBytes(1_100_000);
    assertEquals(digest(large(NAME)), read(file, limits).value());
    RdbLimits lower = limits.withValueSizeBytes(1_100_000);
    assertEquals(RdbFault.LIMIT, assertThrows(RdbException.class, () -> read(file, lower)).fault());
  }

  @Test
  void otherModulesAndValuesAboveTheLimitAreRefused() throws IOException {
    byte[] other = file(new ModuleData("othermod1", 0, List.of()));
    RdbException unknown = assertThrows(RdbException.class, () -> read(other, RdbLimits.DEFAULT));
    assertEquals(RdbFault.MODULE, unknown.fault());
    assertTrue(unknown.getMessage().contains("othermod1"), unknown::getMessage);

    byte[] large = file(of(blob("x".repeat(600)), blob("y".repeat(600))));
    RdbLimits limits = RdbLimits.DEFAULT.withStringSizeBytes(1000);
    assertEquals(
        RdbFault.LIMIT, assertThrows(RdbException.class, () -> read(large, limits)).fault());
  }

  @Test
  void theToolsCountAndShowAcceptedValues(@TempDir Path directory) throws IOException {
    Path file = Files.write(directory.resolve("module.rdb"), file(EVERY_ITEM));
    RdbReport report = RdbCheck.check(file, ModulePolicy.FAIL, NAME::equals);
    assertEquals(1, report.keys().total());
    assertTrue(report.text().contains("0 streams, 1 module values; 1 expire"), report::text);

    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RdbDump.dump(file, RdbDump.Order.KEY, ModulePolicy.FAIL, NAME::equals, out);
    assertEquals(
        """
        {"db":0,"key":"aw==","type":"a-Z_09xyz","expireAtMs":5000,"value":{"encoding":1023,"items":\
        [["integer","18446744073709551615"],["float","1.5"],["double","-0.25"],["string","MTI="]]}}
        """,
        out.toString(StandardCharsets.US_ASCII));
  }
}
