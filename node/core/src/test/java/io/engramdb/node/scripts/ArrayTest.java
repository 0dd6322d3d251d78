package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueDivider;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.ModuleDecoder;
import io.engramdb.node.rdb.ModuleDivision;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleItems;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbRefusal;
import io.engramdb.snapshot.rdb.RdbVersion;
import io.engramdb.snapshot.rdb.RdbWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Arrays beyond the command scripts: stored forms, large values and limits. */
@NullMarked
class ArrayTest {
  /** Redis 8.8 wrote this: a cursor, a short string, an integer, a double and a long string. */
  private static final String OF_REDIS =
      "1c040106000301610101fbffffffffffffff412c020000000000000440818000000000000000000b6c6f6e67"
          + "20656e6f7567680e00799ccfae2e72e5e5";

  /** The same array as it is stored here, without the checksum. */
  private static final String STORED =
      "1c040106000001610100c0fb412c0003322e35818000000000000000000b6c6f6e6720656e6f7567680e00";

  private static final String DOUBLES_OF_REDIS =
      "1c070000020000000000000000010200000000000000800202000000000000594003025c8fc2f528bc544004"
          + "02000000000000603f0502000000000000b043060200000000000050440e00b9a09a32ad67de82";

  private final TestShard shard = new TestShard(2, 1_000_000, 1);

  @BeforeEach
  void upgrade() {
    shard.keyspaces().features().set(FeatureVersion.LATEST);
  }

  private String run(String request) {
    return shard.execute(TestShard.args(List.of(request.split(" ", -1)))).toString();
  }

  private String restore(String hex) {
    String payload = new String(HexFormat.of().parseHex(hex), ISO_8859_1);
    return shard.execute(TestShard.args(List.of("RESTORE", "k", "0", payload))).toString();
  }

  private ModuleData items() throws IOException {
    return PayloadFuzz.itemsOf(shard.dump("k"));
  }

  @Test
  void thePayloadOfRedisIsReadAndWrittenAsType28() throws IOException {
    assertEquals("+OK", restore(OF_REDIS));
    assertEquals(
        "[[:0 \"a\"] [:1 \"-5\"] [:300 \"2.5\"] [\"9223372036854775808\" \"long enough\"]]",
        run("ARSCAN k 0 18446744073709551614"));
    byte[] payload = shard.dump("k").getBytes(ISO_8859_1);
    assertEquals(STORED, HexFormat.of().formatHex(payload, 0, payload.length - Long.BYTES));
    assertTrue(shard.keyspaces().hasValuesOfRedis88());
    run("ARDELRANGE k 1 18446744073709551614");
    byte[] json = new ModuleDecoder(Features.installed().valueTypes()).describe(items());
    assertEquals(
        "{\"next\":\"7\",\"elements\":[[\"0\",\"YQ==\"]]}",
        new String(requireNonNull(json), ISO_8859_1));
  }

  @Test
  void doublesGetTheTextThatTheirClientWrote() {
    assertEquals("+OK", restore(DOUBLES_OF_REDIS));
    assertEquals(
        "[0.0 -0.0 100.0 82.94 0.001953125 1152921504606846976.0 1180591620717411300000.0]",
        run("ARGETRANGE k 0 6").replace("\"", ""));
  }

  @Test
  void aRecordOnFlashKeepsTheArray() throws IOException {
    restore(OF_REDIS);
    ModuleValue array =
        (ModuleValue)
            requireNonNull(shard.keyspaces().database(0).inspect(new byte[] {'k'})).value();
    Value loaded = ValueCodec.decode(ValueCodec.encode(array), array.moduleType());
    assertEquals(shard.dump("k"), new String(ValueDump.encode(loaded), ISO_8859_1));
    assertEquals(array.sizeBytes(), loaded.sizeBytes());
  }

  @Test
  void olderFileVersionsRefuseArrays() throws IOException {
    run("ARSET k 0 a");
    ModuleData data = items();
    for (int version : List.of(RdbVersion.REDIS_8_6, RdbVersion.VALKEY_9)) {
      RdbWriter writer = new RdbWriter(OutputStream.nullOutputStream(), version, false);
      writer.header(writer.version());
      assertEquals(
          "arrays can't be written in version " + version + ", only in 14",
          assertThrows(RdbRefusal.class, () -> writer.module(new RdbKey(), data)).getMessage());
    }
  }

  @Test
  void arraysNeedFeatureVersion3() {
    TestShard older = new TestShard(2, 1_000_000, 1);
    older.keyspaces().features().set(FeatureVersion.EXTENSIONS);
    run("ARSET k 0 a");
    for (List<String> request :
        List.of(List.of("ARSET", "k", "0", "a"), List.of("RESTORE", "k", "0", shard.dump("k")))) {
      String refusal = older.execute(TestShard.args(request)).toString();
      assertTrue(refusal.contains("needs feature version 3"), refusal);
    }
  }

  @Test
  void damagedPayloadsAreRefusedOrUsable() throws IOException {
    new PayloadFuzz()
        .from("ARRING k 4 a 1 2.5 bbbbbbbbbbbb e")
        .from("ARMSET k 0 a 64 b 4096 c 18446744073709551614 d")
        .check(
            "ARLASTITEMS k 9",
            "ARGREP k + - RE a",
            "AROP k 0 5000 SUM",
            "ARINFO k FULL",
            "ARINSERT k x",
            "ARDELRANGE k 1 64",
            "ARRING k 3 y");
  }

  @Test
  void aLargeArrayIsDividedIntoCommands() throws IOException {
    for (int i = 0; i < 300; i++) {
      run("ARSET k " + 1000 * i + " " + "v".repeat(i == 7 ? 300_000 : 2000) + i + " w");
    }
    run("ARSEEK k 18446744073709551615");
    List<Args> commands = new ArrayList<>();
    new ModuleDivision(Features.installed().valueTypes(), words -> commands.add(Args.of(words)))
        .divide("copy".getBytes(ISO_8859_1), "array", 0, ModuleItems.of(items().items()));
    for (Args command : commands) {
      assertTrue(command.sizeBytes() <= ValueDivider.PART_BYTES || command.count() == 4);
      shard.execute(command);
    }
    assertEquals(6, commands.size());
    assertEquals(shard.dump("k"), shard.dump("copy"));
  }

  @Test
  void expensiveOrMalformedSearchesAreRefused() {
    run("ARSET k 0 " + "a".repeat(1_000_000));
    assertEquals("[]", run("ARGREP k - + RE (a*)*b MATCH ab GLOB *a*b"));
    assertTrue(run("ARGREP k - + GLOB *" + "a".repeat(5000) + "b").contains("too much work"));
    assertTrue(run("ARGREP k - + RE ((a{200}){200}){200}").contains("too complex"));
    assertTrue(run("ARGREP k - + RE " + "a".repeat(2049)).contains("too long"));
    assertTrue(run("ARGREP k - +" + " EXACT a".repeat(251)).contains("too many predicates"));
    for (String pattern : List.of("(", "[a", "a{2,1}", "a**", "(a)\\1", "[[.a.]]", "[[:no:]]")) {
      assertEquals("-ERR invalid regular expression", run("ARGREP k - + RE " + pattern), pattern);
    }
  }
}
